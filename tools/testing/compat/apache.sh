#!/bin/bash
# apache.sh up DIR [DATANODES] [NAME=VALUE...] | down DIR | client DIR CLASS ARGS...
# A real Apache HDFS 3.4.3 on loopback, to measure and compare with. `up` prints hdfs=... http=...;
# `client` runs a Hadoop class with its configuration, e.g. org.apache.hadoop.fs.FsShell -ls /.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd); verb=$1; dir=$2; shift 2
cache=$("$here/setup.sh"); lib="$cache/conf:$cache/lib/*"
# APACHE_NATIVE=1 loads libhadoop.so, as production clusters do. Set it for every comparison of speed.
if [ -n "${APACHE_NATIVE:-}" ]; then
  [ -f "$cache/native/libhadoop.so" ] || { echo "APACHE_NATIVE: there is no libhadoop.so for $(uname -m)" >&2; exit 1; }
  export LD_LIBRARY_PATH=$cache/native${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
fi
port() { "$here/free-port.sh"; }
property() { printf '<property><name>%s</name><value>%s</value></property>\n' "$1" "$2"; }
case $verb in
up)
  n=${1:-1}; shift || true; mkdir -p "$dir"; dir=$(cd "$dir" && pwd); rpc=$(port); http=$(port)
  common=$(property dfs.namenode.rpc-address "127.0.0.1:$rpc"; property dfs.namenode.http-address "127.0.0.1:$http"
    property dfs.namenode.safemode.extension 0; property dfs.namenode.fs-limits.min-block-size 16
    property dfs.namenode.datanode.registration.ip-hostname-check false; property dfs.namenode.name.dir "file://$dir/name"
    case " $*" in *dfs.replication=*) ;; *) property dfs.replication "$n";; esac; for kv in "$@"; do property "${kv%%=*}" "${kv#*=}"; done)
  core="<configuration>$(property fs.defaultFS "hdfs://127.0.0.1:$rpc"; property hadoop.tmp.dir "$dir/tmp")</configuration>"
  mkdir -p "$dir/conf"; echo "$core" > "$dir/conf/core-site.xml"; echo "<configuration>$common</configuration>" > "$dir/conf/hdfs-site.xml"
  [ -d "$dir/name" ] || java -cp "$dir/conf:$lib" org.apache.hadoop.hdfs.server.namenode.NameNode -format -nonInteractive > "$dir/format.log" 2>&1
  nohup java "-Xmx${NN_HEAP:-2g}" -cp "$dir/conf:$lib" org.apache.hadoop.hdfs.server.namenode.NameNode > "$dir/nn.log" 2>&1 & echo $! > "$dir/pids"
  for i in $(seq 1 "$n"); do
    mkdir -p "$dir/conf$i"; echo "$core" > "$dir/conf$i/core-site.xml"
    echo "<configuration>$common$(property dfs.datanode.data.dir "file://$dir/data$i"; property dfs.datanode.address "127.0.0.1:$(port)"
      property dfs.datanode.http.address "127.0.0.1:$(port)"; property dfs.datanode.ipc.address "127.0.0.1:$(port)")</configuration>" > "$dir/conf$i/hdfs-site.xml"
    nohup java -Xmx1g -cp "$dir/conf$i:$lib" org.apache.hadoop.hdfs.server.datanode.DataNode > "$dir/dn$i.log" 2>&1 & echo $! >> "$dir/pids"
  done
  for _ in $(seq 1 240); do
    live=$(curl -s "http://127.0.0.1:$http/jmx?qry=Hadoop:service=NameNode,name=FSNamesystemState" | sed -n 's/.*"NumLiveDataNodes" : \([0-9]*\).*/\1/p' || true)
    [ "${live:-0}" -ge "$n" ] && break; sleep 0.5
  done
  [ "${live:-0}" -ge "$n" ] || { echo "Apache HDFS has ${live:-0} of $n datanodes after two minutes: see $dir/*.log" >&2; exit 1; }
  echo "hdfs=hdfs://127.0.0.1:$rpc http=http://127.0.0.1:$http";;
down) while read -r p; do kill "$p" 2>/dev/null || true; done < "$dir/pids"; sleep 2; while read -r p; do kill -9 "$p" 2>/dev/null || true; done < "$dir/pids"; rm -f "$dir/pids";;
client) exec java -Xmx1g -cp "$dir/conf:$lib" "$@";;
esac
