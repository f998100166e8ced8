#!/usr/bin/env bash
# node_versions.sh [all] VERSION...: other versions of Node.js run the tests of the parts that use it most (sockets, HTTP, disks,
# native packages, threads), and a cluster. `all` runs all tests.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
parts=(common/base/src/disk common/protocol/src/rpc namenode/src/store /http/ datanode/src/transfer
  webhdfs-api/src/datanode command/meta features/remote-store)
if [ "${1:-}" = all ]; then parts=(""); shift; fi
[ $# -gt 0 ] || wrong "name a version of Node.js"
path=$PATH
for version in "$@"; do
  node=$(PATH=$path node_binary "$version")
  PATH=$(dirname "$node"):$path
  version=$(node --version)
  run_tests "Node.js $version" "${parts[@]}"
  start_cluster 3 dfs.replication=3
  echo "$version" > "$work/words"
  "$rfs" fs -put "$work/words" /
  same "$("$rfs" fs -cat /words; "$rfs" meta query 'select count(*) as files from files' --csv | tail -n 1)" "$version"$'\n'1 "a cluster with Node.js $version"
  stop_cluster
  rm -r "$CLUSTER" "$work/up.json"
done
