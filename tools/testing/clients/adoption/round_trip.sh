#!/usr/bin/env bash
# round_trip.sh [FIRST_SEED [ROUNDS [STEPS]]]: one cluster moves in and back, as docs/migrate/from-hdfs.md
# describes it, once for each seed. A random workload runs on Apache, with a checkpoint in the middle and a kill at the
# end. rfs must show the same. After more changes and an export, Apache must show the same again. One datanode is
# Apache's, and two are those of rfs.
first=${1:-1} rounds=${2:-1} steps=${3:-80}
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/adoption_lib.sh"
source "$here/daemons_lib.sh"
cleanup() { stop_all; }
NAMENODE=server.namenode.NameNode
cd "$work"

rpc=$(free_port) http=$(free_port) kms=$(free_port)
for number in 1 2 3; do
  mkdir "conf$number"
  hadoop_xml "fs.defaultFS=hdfs://127.0.0.1:$rpc" "dfs.namenode.http-address=127.0.0.1:$http" "dfs.namenode.name.dir=file://$work/name" \
    "hadoop.security.key.provider.path=kms://http@127.0.0.1:$kms/kms" dfs.replication=1 dfs.image.compress=true \
    dfs.namenode.safemode.extension=0 dfs.namenode.safemode.min.datanodes=3 "${workload_settings[@]}" \
    "dfs.datanode.data.dir=file://$work/data$number" "dfs.datanode.address=127.0.0.1:$(free_port)" \
    "dfs.datanode.http.address=127.0.0.1:$(free_port)" "dfs.datanode.ipc.address=127.0.0.1:$(free_port)" |
    tee "conf$number/core-site.xml" > "conf$number/hdfs-site.xml"
done
CONF=$work/conf1
export HADOOP_CONF_DIR=$CONF
hadoop_xml hadoop.kms.blacklist.DECRYPT_EEK=nobody default.key.acl.{MANAGEMENT,READ,GENERATE_EEK,DECRYPT_EEK}='*' > kms-acls.xml

start_apache() { start nn apache "$CONF" $NAMENODE; wait_for while_running serves 3; }

# compare BEFORE AFTER: leaves out the files that Apache cannot read in its own snapshots
compare() {
  sed -n 's/^[a-z]* \(.*\/\.snapshot\/.*\) ERROR .*/ \1 /p' "$1" > unreadable
  diff <(grep -vFf unreadable "$1") <(grep -vFf unreadable "$2") >&2
}

# on_apache SEED: if a fault of its snapshots ends the workload, Apache has changed more than it has logged. It is then restarted.
on_apache() {
  workload "$1" "$steps" >> ./steps 2> exception && return
  grep -q 'hdfs.server.namenode' exception || wrong "the workload on Apache: $(head -n 5 exception)"
  echo "Apache has failed by itself: $(grep -m 1 -o 'hdfs.server.namenode.*' exception)"
  stop KILL nn
  start_apache
}

once apache "$CONF" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
start kms ours "$CONF" kms --dir "$work/keys" --secret-file "$work/kms-secret" --acls "$work/kms-acls.xml" --host 127.0.0.1 --port "$kms"
start dn1 apache "$CONF" server.datanode.DataNode
for number in 2 3; do start "dn$number" ours "$work/conf$number" datanode; done
start_apache

for seed in $(seq "$first" $((first + rounds - 1))); do
  on_apache "$seed"
  checkpoint
  "$rfs" adopt --check > report || wrong "the check: $(cat report)"
  [ $((seed % 2)) = 0 ] || "$rfs" adopt --prepare > prepared 2>&1 || wrong "the preparation: $(cat prepared)"
  on_apache $((seed + 1000))
  refused "seed $seed: the switch is refused while Apache runs" 'Stop that namenode first' once ours "$CONF" namenode --adopt
  facts > before
  stop KILL nn
  sums=$(cat name/current/{fsimage,edits}_* | digest)
  start nn ours "$CONF" namenode --adopt -D rfs.namenode.symlinks.enabled=true
  wait_for while_running serves 3
  facts > after
  compare before after || wrong "seed $seed: rfs shows something else"
  same "$(cat name/current/{fsimage,edits}_* | digest)" "$sums" "seed $seed: rfs shows the same $(wc -l < after) facts, and has changed no file of Apache"

  [ $((seed % 3)) != 0 ] || workload thaw
  workload $((seed + 2000)) "$steps" >> ./steps || wrong "the workload on rfs: $(tail -n 3 steps)"
  facts > before
  "$rfs" dfsadmin -safemode enter > /dev/null
  stop TERM nn
  "$rfs" namenode --export > exported 2>&1 || wrong "the export: $(cat exported)"
  once apache "$CONF" server.namenode.FsImageValidation "$(printf '%s\n' name/current/fsimage_*[0-9] | grep -v md5 | tail -n 1)" > validation 2>&1 ||
    wrong "FsImageValidation: $(tail validation)"
  start_apache
  facts > after
  compare before after || wrong "seed $seed: Apache shows something else"
  "$rfs" fsck / 2>&1 | grep 'is HEALTHY' > /dev/null || wrong "seed $seed: fsck under Apache"
  ok "seed $seed: Apache shows the same $(wc -l < after) facts again, with $(grep -c '^snapshot ' after) snapshots"
  remove_state_of_rfs name
done
