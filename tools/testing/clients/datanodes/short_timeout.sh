#!/usr/bin/env bash
# Hadoop's client and the datanodes share a site file with a socket timeout of 10 s. Each datanode of an open pipeline in
# turn freezes, and then has a disk that stalls for 25 s. No writer fails, and no healthy datanode is dropped.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
gcc -std=c23 -shared -fPIC -O1 -o "$work/faulty_disk.so" "$clients/disks/faulty_disk.c" -ldl
# The namenode names no silent datanode, so only the timeouts end a wait.
start_cluster 0 dfs.replication=3 dfs.client.socket-timeout=10000 dfs.namenode.stale.datanode.interval=600000
printf -- -------- > "$work/disks"
pids=()
cleanup() { kill -9 "${pids[@]}" 2> /dev/null; }
for index in 0 1 2 3; do
  port=$(free_port)
  LD_PRELOAD=$work/faulty_disk.so FAULTY_DISKS=$work/disks:$work/0:$work/1:$work/2:$work/3 UV_USE_IO_URING=0 \
    node "$project/tools/rfs/bin/rfs.js" datanode --data-dir "$work/$index" --address "127.0.0.1:$port" \
    --http-address 127.0.0.1:0 --ipc-address 127.0.0.1:0 -D dfs.client.socket-timeout=10000 2> "$work/datanode$index.log" >&2 &
  pids+=($!)
  disown
  echo "$! $port" >> "$work/datanodes"
done
has_all_datanodes() { "$rfs" dfsadmin -report | grep '^Live datanodes (4)' > /dev/null; }
wait_for has_all_datanodes
java -Xmx1g -XX:TieredStopAtLevel=1 -cp "$(jars)" "$here/short_timeout.java" "$work/datanodes" "$work/disks" 2> "$work/client.log" ||
  { cat "$work/client.log" >&2; wrong "see above"; }
