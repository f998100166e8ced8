#!/usr/bin/env bash
# The trial with datanodes of both programs: their disks change hands, they keep deleted replicas, and free them at its end.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/daemons_lib.sh"
need java
cleanup() { stop_all; }
NAMENODE=server.namenode.NameNode DATANODE=server.datanode.DataNode
cd "$work"

rpc=$(free_port) http=$(free_port)
for number in 1 2; do
  mkdir "conf$number"
  printf '<configuration>%s</configuration>\n' "$(printf '<property><name>%s</name><value>%s</value></property>' \
    fs.defaultFS "hdfs://127.0.0.1:$rpc" dfs.namenode.http-address "127.0.0.1:$http" dfs.namenode.name.dir "file://$work/name" \
    dfs.replication 2 dfs.heartbeat.interval 1 dfs.namenode.safemode.extension 0 dfs.datanode.data.dir "file://$work/data$number" \
    dfs.datanode.address "127.0.0.1:$(free_port)" dfs.datanode.http.address "127.0.0.1:$(free_port)" \
    dfs.datanode.ipc.address "127.0.0.1:$(free_port)")" | tee "conf$number/core-site.xml" > "conf$number/hdfs-site.xml"
done
CONF=$work/conf1
export HADOOP_CONF_DIR=$CONF
trash_is() { [ "$(in_trash data1) $(in_trash data2)" = "$1" ]; }
reads() { [ "$(timeout 60 "$rfs" fs -cat "$1" | digest)" = "$(digest < "$2")" ]; }

once apache "$CONF" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
start nn apache "$CONF" $NAMENODE
for number in 1 2; do start "dn$number" apache "$work/conf$number" $DATANODE; done
wait_for while_running serves 2
random_bytes 1 > data
for name in kept first second; do "$rfs" fs -put data "/$name"; done
stop KILL nn
refused "rfs creates no file system beside that of Apache" 'rfs namenode --adopt' once ours "$CONF" namenode
start nn ours "$CONF" namenode --adopt
wait_for while_running serves 2
"$rfs" fs -rm /first > /dev/null
wait_for while_running trash_is '1 1'
ok "Apache's datanodes move deleted replicas to their trash"
refused "compression is refused" 'rfs adopt --finalize' "$rfs" storage set / --compression lz4

stop TERM dn1
pool=$(echo data1/current/BP-*)
mkdir "$pool/previous"
refused "a disk with an unfinalized upgrade is refused" 'previous belongs to an upgrade' once ours "$CONF" datanode
rmdir "$pool/previous"
start dn1 ours "$CONF" datanode
wait_for while_running test -e data1/current/rfs-boot-id
wait_for while_running serves 2
"$rfs" fs -rm /second > /dev/null
wait_for while_running trash_is '2 2'
holds() { "$rfs" adopt | grep 'about 4 MB'; }
wait_for while_running holds
metric=$(curl -sf "http://127.0.0.1:$http/metrics" | grep "^rfs_trial_held_bytes") || true
[ "${metric##* }" = 4194304 ] || wrong "the metrics do not show the trial: $metric"
# This comes last, because the trash also keeps the files that rfs doctor writes and deletes.
{ "$rfs" doctor || true; } | grep 'in its trial period since.*about 4.0 MiB' > /dev/null || wrong "doctor does not show the trial"
ok "rfs's datanode runs on Apache's disk and keeps deleted replicas too; adopt, doctor and the metrics count them"

"$rfs" fs -appendToFile data /kept
"$rfs" fs -put data /new
cat data data > twice
stop TERM dn2
kept=$(in_trash data2)
[ "$kept" -ge 2 ] || wrong "the stopped datanode has only $kept replicas in its trash"
"$rfs" adopt --finalize > /dev/null
wait_for while_running trash_is "0 $kept"
start dn2 apache "$work/conf2" $DATANODE
wait_for while_running trash_is '0 0'
ok "the end of the trial frees the trash of both, also on a datanode that was down"

stop KILL dn1 dn2
start dn1 apache "$CONF" $DATANODE
wait_for while_running reads /kept twice
reads /new data || wrong "Apache's datanode does not serve a block that rfs has written"
ok "Apache's datanode starts on the disk again, with what rfs has written"
