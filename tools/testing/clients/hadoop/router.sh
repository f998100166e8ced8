#!/usr/bin/env bash
# Apache's Router joins two clusters of rfs into one tree, and goes on when a leader dies.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/router-3.4.3
[ -d "$cache/lib" ] || {
  mkdir -p "$cache"
  maven -f "$here/router/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$cache/new"
  mv "$cache/new" "$cache/lib"
}
UP_OPTIONS="--namenodes 3"
start_cluster 1 dfs.replication=1
"$rfs" up --json --dir "$work/second" --datanodes 1 -D dfs.replication=1 > "$work/second.json" 2> "$work/second.log" &
second=$!
router=
cleanup() {
  kill $router $second 2>/dev/null || true
  wait $router $second 2>/dev/null || true
}
wait_for test -s "$work/second.json"

# Apache's Router does not start without a directory for its web pages.
conf=$work/router
mkdir -p "$conf/webapps/router"
python3 "$here/router/settings.py" "$conf" "$DESCRIPTION" "$(cat "$work/second.json")" "$(free_port)" "$(free_port)" "$(free_port)"
CONF=$conf
export HADOOP_USER_NAME; HADOOP_USER_NAME=$(id -un)
classes="$(jars):$cache/lib/*"
through() { java -Xmx500m -XX:TieredStopAtLevel=1 -cp "$classes" "$@"; }
java -Xmx500m -XX:TieredStopAtLevel=1 -cp "$classes" org.apache.hadoop.hdfs.server.federation.router.DFSRouter > "$work/router.log" 2>&1 &
router=$!
mount() { through org.apache.hadoop.hdfs.tools.federation.RouterAdmin -add "$1" "$2" / > "$work/mount.log" 2>&1; }
wait_for mount /one first || { cat "$work/mount.log" "$work/router.log" >&2; wrong "the Router"; }
wait_for mount /two second
shell() { through org.apache.hadoop.fs.FsShell "$@"; }
put() { echo "$1" | shell -put -f - "$2" 2> "$work/put.log"; }
wait_for put a /one/a
wait_for put b /two/b
kill -9 "$(describe "next(n['pid'] for n in d['namenodes'] if n['state'] == 'active')")"
put c /one/c || { cat "$work/put.log" >&2; wrong "writing through the Router after a leader died"; }
same "$(shell -cat /one/a /two/b /one/c | tr '\n' ' ')" "a b c " "Apache's Router: two clusters in one tree, also after a leader died"
own=$(python3 -c "import json,sys; print(json.load(open(sys.argv[1]))['hdfs'])" "$work/second.json")
same "$("$rfs" fs -cat "$own/b")" "b" "the second cluster has its own file"
