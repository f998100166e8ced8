#!/usr/bin/env bash
# Two nameservices share three datanodes. Files change their owner while a datanode is stopped, so it believes in the former owner.
# No full report may be needed, and a new leader and a restarted cluster must find every replica.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
UP_OPTIONS="--nameservices 2 --namenodes 2+1 --no-flight --no-restart"
settings=(dfs.replication=3 dfs.blocksize=1048576 dfs.heartbeat.interval=1 dfs.namenode.redundancy.interval.seconds=1s)
start_cluster 3 "${settings[@]}"

# total PATTERN HOST:PORT...: the sum of the metrics that match
total() { local at; for at in "${@:2}"; do curl -fsS "http://$at/metrics"; done | awk -v name="$1" '$1 ~ name { sum += $2 } END { print sum + 0 }'; }
is_total() { [ "$(total "${@:2}")" = "$1" ]; }
full_reports() { cat "$CLUSTER"/logs/datanode*.log | grep -c 'sent a full block report'; }
have_reported() { [ "$(full_reports)" -ge "$1" ]; }
contents() { "$rfs" fs -cat '/moving/*' '/second/*/*' | digest; }
has_replicas() { "$rfs" fsck / 2> /dev/null | grep -E "Average block replication:\s+$1\.0" > /dev/null; }
read -ra datanodes <<< "$(describe "' '.join(n['http'] for n in d['datanodes'])")"
read -ra owners <<< "$(describe "' '.join(n['http'] for n in d['namenodes'] if n['nameservice'] == 'ns2' and n['state'] != 'journal')")"
stopped=$(describe "d['datanodes'][0]['pid']")
cleanup() { kill -CONT "$stopped" 2> /dev/null; }

random_bytes 3 > "$work/file"
wanted=$(cat "$work/file" "$work/file" | digest)
"$rfs" fs -mkdir /moving /renamed /second
"$rfs" federation move /second ns2 > /dev/null
wait_for have_reported 12
"$rfs" fs -put "$work/file" /moving/file
"$rfs" fs -put "$work/file" /renamed/file
wait_for has_replicas 3
same "$(total '^rfs_datanode_broadcast_replicas_total$' "${datanodes[@]}")" 0 "new replicas are reported to their owner alone"

before=$(full_reports)
kill -STOP "$stopped"
"$rfs" fs -mv /renamed /second/renamed
"$rfs" federation move /moving ns2 > /dev/null
"$rfs" fs -setrep 2 /moving /second > /dev/null
wait_for is_total 12 '^rfs_federation_unconfirmed_blocks$' "${owners[@]}"
same "$(total '^rfs_excess_replicas$' "${owners[@]}")" 0 "no replica is surplus while a datanode has not confirmed its own"
kill -CONT "$stopped"
wait_for is_total 0 '^rfs_federation_unconfirmed_blocks$' "${owners[@]}"
wait_for is_total 12 '^rfs_datanode_replicas$' "${datanodes[@]}"
same "$(contents)" "$wanted" "the new owner deletes the surplus replicas when the datanode is back"
same "$(full_reports)" "$before" "a rename and a move cause no full report"

for at in "${owners[@]}"; do
  is_total 0 '^rfs_raft_is_leader$' "$at" || leader=$(describe "next(n['pid'] for n in d['namenodes'] if n['http'] == '$at')")
done
kill -9 "$leader"
"$rfs" fs -setrep 3 /moving /second > /dev/null
wait_for has_replicas 3
same "$(contents)" "$wanted" "the next leader of the new owner knows and copies the replicas"

stop_cluster
rm "$work/up.json"
start_cluster 3 "${settings[@]}"
"$rfs" dfsadmin -safemode wait > /dev/null
wait_for has_replicas 3
same "$(contents)" "$wanted" "every replica is found after a restart"
