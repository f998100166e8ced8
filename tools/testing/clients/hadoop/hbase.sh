#!/usr/bin/env bash
# hbase.sh VERSION: HBase keeps its tables and its write-ahead logs in rfs. Its process is killed, and the next one
# takes over the open logs. No row may be missing. As in production, it uses short-circuit reads.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
version=$1
use_libhadoop
socket=$work/socket._PORT
start_cluster 3 "dfs.domain.socket.path=$socket" dfs.client.read.shortcircuit=true
cd "$work"
source "$here/hbase_lib.sh"
cleanup() { kill_hbase; }
start_hbase first.log
rows write
kill_hbase
start_hbase second.log
found=$(rows check)
same "$found" "8000 rows, 5000 in the snapshot" "HBase $version: all rows are there after its process was killed"
# HBase counts the bytes of a file when it closes it, and its JMX shows values that are up to ten seconds old.
counter() { sed -n "s/.*\"$1\" *: *\([0-9]*\).*/\1/p" jmx; }
has_counted_the_table() {
  curl -sSf -o jmx "http://127.0.0.1:$info_port/jmx?qry=Hadoop:service=HBase,name=RegionServer,sub=Server" &&
    [ "$(counter totalBytesRead)" -gt 1000000 ]
}
wait_for has_counted_the_table
direct=$(counter shortCircuitBytesRead)
counted="HBase $version counts $direct short-circuit bytes of $(counter totalBytesRead)"
# Compressed replicas are read through the socket.
[ "$direct" -gt $((${#storage[@]} ? 0 : 1000000)) ] || wrong "$counted"
ok "$counted"
