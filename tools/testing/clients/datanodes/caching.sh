#!/usr/bin/env bash
# caching.sh rfs|apache: a namenode of that kind has an rfs datanode and an Apache datanode cache and uncache a file.
TARGET=${1:-rfs}
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
use_libhadoop
start_cluster 0 dfs.replication=2 dfs.heartbeat.interval=1 dfs.namenode.path.based.cache.refresh.interval.ms=1000

for name in apache rfs; do
  mkdir -p "$work/$name"
  cp "$CONF/core-site.xml" "$work/$name/"
  for setting in "dfs.namenode.rpc-address=${HDFS#hdfs://}" "dfs.datanode.data.dir=file://$work/$name/data" "${data_port[@]}" \
    dfs.datanode.{,http.,ipc.}address=127.0.0.1:0 dfs.heartbeat.interval=1 dfs.cachereport.intervalMsec=1000 dfs.datanode.max.locked.memory=1048576; do
    echo "<property><name>${setting%%=*}</name><value>${setting#*=}</value></property>"
  done | sed '1i<configuration>
$a</configuration>' > "$work/$name/hdfs-site.xml"
done
java -Xmx256m -XX:TieredStopAtLevel=1 -cp "$work/apache:$(jars | cut -d: -f2-)" org.apache.hadoop.hdfs.server.datanode.DataNode > "$work/apache/log" 2>&1 &
apache_pid=$!
start_ours() { "$rfs" datanode --conf "$work/rfs" >> "$work/rfs/log" 2>&1 & rfs_pid=$!; }
start_ours
cleanup() { kill -9 "$apache_pid" "$rfs_pid" 2> /dev/null || true; wait "$apache_pid" "$rfs_pid" 2> /dev/null || true; }

# both LINE: the report has this line for each datanode
both() { [ "$("$rfs" dfsadmin -report -live | grep -c "^$1 ")" = 2 ]; }
cached() { "$rfs" cacheadmin --json -listDirectives | grep -q '"bytesNeeded":200000,"bytesCached":200000' && both "Cache Used: 102400"; }

wait_for both "Configured Cache Capacity: 1048576" || { tail -n 5 "$work"/*/log >&2; wrong "the datanodes do not report their capacity"; }
head -c 100000 /dev/urandom | "$rfs" fs -D dfs.replication=2 -put - /file
"$rfs" cacheadmin -addPool p > /dev/null
"$rfs" cacheadmin -addDirective -pool p -path /file -replication 2 > /dev/null
wait_for cached || wrong "the file is not cached: $("$rfs" cacheadmin -listDirectives -stats)"
ok "$TARGET namenode: datanodes of both kinds cache a file"

kill -9 "$rfs_pid"; wait "$rfs_pid" 2> /dev/null || true
start_ours
locks() { grep -q '^VmLck:[[:space:]]*100 kB' "/proc/$rfs_pid/status"; }
wait_for locks && wait_for cached || wrong "a datanode that was killed does not cache the file again"
ok "a datanode that was killed caches it again"

"$rfs" cacheadmin -removePool p > /dev/null
wait_for both "Cache Used: 0" || wrong "the file stays cached without its pool"
ok "both uncache it"
