#!/usr/bin/env bash
# Datanodes are killed with SIGKILL or hang while Hadoop's client writes, flushes, closes, creates and appends. Every
# position in the pipeline is tried. Each file must be complete in the end.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
UP_OPTIONS=--no-restart
start_cluster 5 dfs.replication=3 dfs.client.socket-timeout=5000 rfs.datanode.socket-timeout.min=5s
# One line "PID PORT" for each datanode.
if [ "$TARGET" = apache ]; then
  for i in 1 2 3 4 5; do
    echo "$(sed -n "$((i + 1))p" "$CLUSTER/pids") $(sed -n 's/.*dfs.datanode.address<\/name><value>127.0.0.1:\([0-9]*\).*/\1/p' "$CLUSTER/conf$i/hdfs-site.xml")"
  done > "$work/datanodes"
else
  describe "'\n'.join(str(n['pid']) + ' ' + n['data'].split(':')[1] for n in d['datanodes'])" > "$work/datanodes"
fi
java -Xmx1g -XX:TieredStopAtLevel=1 -cp "$(jars)" "$here/kill_datanode.java" "$work/datanodes" 2> "$work/client.log" ||
  { cat "$work/client.log" >&2; wrong "see above"; }
