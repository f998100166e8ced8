#!/usr/bin/env bash
# caching.sh: Hadoop's cacheadmin and client with centralized caching: cached locations, zero-copy reads, and a datanode
# that keeps a replica locked while a client holds a buffer of it.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
use_libhadoop
UP_OPTIONS="--short-circuit -D dfs.datanode.max.locked.memory=1m -D dfs.heartbeat.interval=1"
start_cluster 1
hadoop "$here/caching.java" 2> "$work/log" || { tail -n 30 "$work/log" >&2; wrong "caching"; }
for list in "-listPools -stats" "-listDirectives -stats"; do
  # shellcheck disable=SC2086 # a command line
  diff <(hadoop org.apache.hadoop.hdfs.tools.CacheAdmin $list 2> /dev/null) <("$rfs" cacheadmin $list) || wrong "rfs cacheadmin $list"
done
