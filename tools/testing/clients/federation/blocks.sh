#!/usr/bin/env bash
# Two nameservices share five datanodes. Files are written while they move, and a datanode is killed. Then another one is
# decommissioned, everything is restarted, and all files are deleted: no byte may be lost before, and no replica be left after.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
UP_OPTIONS="--nameservices 2 --namenodes 2+1 --no-flight --no-restart"
touch "$work/excluded"
settings=(dfs.replication=2 dfs.blocksize=1048576 dfs.heartbeat.interval=1 dfs.namenode.heartbeat.recheck-interval=5000
  dfs.namenode.redundancy.interval.seconds=1s dfs.namenode.decommission.interval=1s "dfs.hosts.exclude=$work/excluded")
start_cluster 5 "${settings[@]}"
"$rfs" ec -enablePolicy -policy XOR-2-1-1024k > /dev/null 2>&1
describe "'\n'.join(str(n['pid']) + ' ' + n['data'].split(':')[1] for n in d['datanodes'])" > "$work/datanodes"
hadoop "$here/Blocks.java" "$rfs" "$work/datanodes" 2> "$work/java.log" || wrong "$(tail -n 20 "$work/java.log")"

contents() { "$rfs" fs -cat '/moving/*/*' '/stays/*' | digest; }
report() { "$rfs" dfsadmin -report "$@"; }
reports() { report | grep -E "$1" > /dev/null; }
is_healthy() { ! report | grep -E '^\s*(Under replicated blocks|Low redundancy block groups|Missing block[a-z ]*): [1-9]' > /dev/null; }
replicas() { find "$@" -path '*/current/BP-*' \( -path '*/finalized/*' -o -path '*/rbw/*' \) -name 'blk_*' ! -name '*.meta' -printf '%f\n'; }
before=$(contents)

wait_for reports 'Dead datanodes \(1\)'
wait_for is_healthy
ok "the new owner repairs what a dead datanode had"

leaving=$(report -live | sed -n 's/^Name: \([^ ]*\).*/\1/p' | tail -n 1)
echo "$leaving" > "$work/excluded"
"$rfs" dfsadmin -refreshNodes > /dev/null
"$rfs" federation move /moving ns2 > /dev/null
wait_for reports 'Decommission Status : Decommissioned'
kill -9 "$(awk -v port="${leaving##*:}" '$2 == port { print $1 }' "$work/datanodes")"
is_healthy || wrong "the datanode was still needed: $(report)"
same "$(contents)" "$before" "a datanode is decommissioned for both nameservices, while a directory moves"

# Replicas of unknown blocks are deleted from the second full report on.
stop_cluster
: > "$work/excluded"
rm "$work/up.json"
start_cluster 5 "${settings[@]}" dfs.blockreport.intervalMsec=3000
"$rfs" dfsadmin -safemode wait > /dev/null
same "$(contents)" "$before" "both nameservices find their blocks after a restart"
full_reports() { cat "$CLUSTER"/logs/datanode*.log | grep -c 'sent a full block report'; }
have_reported() { [ "$(full_reports)" -ge "$1" ]; }
# Three more from each of the five datanodes to each of the four namenodes.
wait_for have_reported $(($(full_reports) + 60))
wait_for is_healthy
same "$(contents)" "$before" "moved blocks outlast the full reports to their former owner"

"$rfs" federation move /stays ns2 > /dev/null
"$rfs" fs -rm -r -skipTrash /moving /stays > /dev/null
has_none() { [ -z "$(replicas "$CLUSTER"/datanode*)" ]; }
wait_for has_none || wrong "left over: $(replicas "$CLUSTER"/datanode*)"
ok "no replica is left when all files are deleted"
