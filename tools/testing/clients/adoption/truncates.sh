#!/usr/bin/env bash
# Truncates that Apache has begun and no datanode has carried out end under rfs, in place or by a copy. One that only an image
# has is lost, as after a restart of Apache.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/daemons_lib.sh"
need java
cleanup() { stop_all; }
NAMENODE=server.namenode.NameNode
cd "$work"

CONF=$work/conf
mkdir "$CONF"
hadoop_xml "fs.defaultFS=hdfs://127.0.0.1:$(free_port)" "dfs.namenode.http-address=127.0.0.1:$(free_port)" \
  "dfs.namenode.name.dir=file://$work/name" "dfs.datanode.data.dir=file://$work/data" dfs.replication=1 dfs.heartbeat.interval=1 \
  dfs.namenode.safemode.extension=0 dfs.datanode.{,http.,ipc.}address=127.0.0.1:0 | tee "$CONF/core-site.xml" > "$CONF/hdfs-site.xml"
export HADOOP_CONF_DIR=$CONF

once apache "$CONF" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
start nn apache "$CONF" $NAMENODE
start dn ours "$CONF" datanode
wait_for while_running serves 1
mkdir -p files/{plain,kept}
for path in files/{plain/image,plain/edits,kept/edits}; do echo -n 0123456789 > "$path"; done
"$rfs" fs -put files/{plain,kept} /
"$rfs" dfsadmin -allowSnapshot /kept > /dev/null
"$rfs" fs -createSnapshot /kept s > /dev/null
stop TERM dn
"$rfs" fs -truncate 4 /plain/image > /dev/null
# shellcheck disable=SC2086 # a verb with its argument
for verb in '-safemode enter' -saveNamespace '-safemode leave'; do "$rfs" dfsadmin $verb > /dev/null; done
"$rfs" fs -truncate 4 /{plain,kept}/edits > /dev/null
stop KILL nn

start nn ours "$CONF" namenode --adopt
start dn ours "$CONF" datanode
wait_for while_running serves 1
for path in /plain/image /{plain,kept}/edits; do wait_for while_running "$rfs" debug recoverLease -path "$path"; done
same "$("$rfs" fs -cat /{plain,kept}/edits)" 01230123 "the truncates of the edits have ended"
same "$("$rfs" fs -cat /plain/image /kept/.snapshot/s/edits)" 01234567890123456789 "the file of the image and the snapshot are whole"
"$rfs" fsck / -includeSnapshots | grep 'is HEALTHY' > /dev/null || wrong "fsck"
