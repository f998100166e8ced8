#!/usr/bin/env bash
# Block tokens and dfs.encrypt.data.transfer without Kerberos, with Hadoop's own client: each cipher, tokens that expire
# and keys that roll under a reader and a writer, and what an intruder would try at the data port.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

start_cluster 3 dfs.block.access.token.enable=true dfs.encrypt.data.transfer=true dfs.blocksize=1048576 \
  "dfs.block.access.token.protobuf.enable=${PROTOBUF:-false}" dfs.block.access.token.lifetime=8s \
  dfs.block.access.key.update.interval=3s dfs.heartbeat.interval=1
random_bytes 5 > "$work/data"
"$rfs" fs -put "$work/data" /from-rfs
java -Xmx1g -XX:TieredStopAtLevel=1 -cp "$(jars)" "$here/DataPort.java" "$work/data" 8000 2> "$work/java.log" ||
  { tail -n 40 "$work/java.log" >&2; wrong "Hadoop's client"; }
same "$("$rfs" fs -cat /long | digest)" "$(digest < "$work/data")" "rfs's client reads what Hadoop's wrote"
same "$("$rfs" fs -checksum /long | cut -f2-)" "$("$rfs" fs -checksum /from-rfs | cut -f2-)" "rfs's client gets checksums"
