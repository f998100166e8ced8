#!/usr/bin/env bash
# For RFS_NAMENODE of the compatibility kit: a namenode with a second nameservice beside it, and a program that moves
# directories between them and writes to the file in MOVES. Both end with this process.
project=$(dirname "${BASH_SOURCE[0]}")/../../../..
rfs=$project/node_modules/.bin/rfs
cluster=$(dirname "$HADOOP_CONF_DIR")
port=$(sed -n 's/.*hdfs:..localhost:\([0-9]*\).*/\1/p' "$HADOOP_CONF_DIR/core-site.xml")
(
  trap 'kill -9 $(jobs -p)' EXIT
  while kill -0 $$ && [ ! -s "$cluster/name/cluster-secret" ]; do sleep 0.1; done
  "$rfs" namenode -D dfs.nameservice.id=ns2 -D "rfs.federation.root=localhost:$port" -D "dfs.namenode.name.dir=$cluster/ns2" \
    -D "rfs.cluster.secret-file=$cluster/name/cluster-secret" -D "dfs.namenode.rpc-address=127.0.0.2:$port" \
    -D dfs.namenode.http-address=127.0.0.2:0 > "$cluster/ns2.log" 2>&1 &
  while kill -0 $$ && ! "$rfs" federation add "127.0.0.2:$port"; do sleep 0.2; done
  node "$project/tools/testing/dist/subtree-moves/main.js" "$MOVES" 0 &
  touch "$cluster/federated"
  tail --pid $$ -s 0.1 -f /dev/null
) &
exec "$rfs" namenode "$@"
