#!/usr/bin/env bash
# A disk hangs while the datanode writes a block of Hadoop's client. The client goes on with the other
# datanode, and the datanode goes on with its other disk.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
gcc -std=c23 -shared -fPIC -O1 -o "$work/faulty_disk.so" "$here/faulty_disk.c" -ldl
start_cluster 1 dfs.replication=2 dfs.heartbeat.interval=500ms
printf -- -------- > "$work/disks"
http=127.0.0.1:$(free_port)
LD_PRELOAD=$work/faulty_disk.so FAULTY_DISKS=$work/disks:$work/0:$work/1 UV_USE_IO_URING=0 \
  node "$project/tools/rfs/bin/rfs.js" datanode --data-dir "$work/0,$work/1" --http-address "$http" \
  --address 127.0.0.1:0 --ipc-address 127.0.0.1:0 -D dfs.heartbeat.interval=500ms -D dfs.client.socket-timeout=4000 \
  -D rfs.datanode.socket-timeout.min=4s \
  -D dfs.datanode.disk.check.timeout=10s -D dfs.datanode.failed.volumes.tolerated=1 2> "$work/datanode.log" >&2 &
datanode=$!
cleanup() { kill -9 $datanode 2> /dev/null; }
metric() { curl -s "http://$http/metrics" | sed -n "s/^$1 //p"; }
metric_is() { [ "$(metric "$1")" = "$2" ]; }
random_bytes 60 > "$work/data"

has_two_datanodes() { "$rfs" dfsadmin -report | grep -q '^Live datanodes (2)'; }
wait_for has_two_datanodes

mkfifo "$work/pipe"
fs -Ddfs.client.block.write.replace-datanode-on-failure.policy=NEVER -put - /file < "$work/pipe" 2> "$work/put.log" &
writer=$!
exec 3> "$work/pipe"
head -c 20M "$work/data" >&3
wait_for metric_is rfs_datanode_writers 1
disk=$(cd "$work" && find 0 1 -path '*/rbw/blk_*' -name '*.meta' | cut -c1)
printf h | dd of="$work/disks" bs=1 seek="$disk" conv=notrunc status=none
began=$SECONDS
tail -c 40M "$work/data" >&3
exec 3>&-
wait $writer
# Without the datanode's help, the client would wait for more than a minute.
[ $((SECONDS - began)) -lt 50 ] || wrong "the client waited $((SECONDS - began)) s"
same "$("$rfs" fs -cat /file | digest)" "$(digest < "$work/data")" "a writer goes on when the disk with its block hangs"

"$rfs" fs -put "$work/data" /later
same "$(find "$work/$((1 - disk))" -path '*/finalized/*' -size 60M -newer "$work/disks" | wc -l | sed 's/^[1-9]$/some/')" some \
  "the other disk of that datanode takes new blocks"
wait_for metric_is rfs_datanode_volumes_failed 1
ok "the disk that hangs counts as failed"
kill $datanode
wait $datanode 2> /dev/null || true
ok "the datanode stops although a disk hangs"
