#!/usr/bin/env bash
# operations.sh [KILLS [SEED]]: Hadoop's client makes random calls of every kind to three namenodes, over hdfs:// and
# webhdfs://, while the leader is killed with -9 again and again. Each answer must be the same as that of an undisturbed
# Apache HDFS. With 0 kills it runs for half a minute.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
kills=${1:-10}
settings=(dfs.replication=1 dfs.namenode.fs-limits.min-block-size=16 dfs.heartbeat.interval=1 fs.trash.interval=60)
apache=$work/apache
cleanup() { "$compat/apache.sh" down "$apache"; }
CONF=/nowhere
classes=$(jars)
mkdir "$work/classes"
javac -cp "$classes" -d "$work/classes" "$clients/failover/operations/"*.java
jar --create --file "$work/symlinks.jar" --manifest <(echo "Premain-Class: Symlinks") -C "$work/classes" Symlinks.class

beside=$(JAVA_TOOL_OPTIONS="-javaagent:$work/symlinks.jar" "$compat/apache.sh" up "$apache" 1 "${settings[@]}")
read -r apache_rpc apache_web < <(sed 's/.*hdfs=\(hdfs:[^ ]*\) http=http\([^ ]*\).*/\1 webhdfs\2/' <<< "$beside")
UP_OPTIONS="--namenodes 3"
start_cluster 1 "${settings[@]}" rfs.namenode.symlinks.enabled=true
# A repeated WebHDFS request cannot be recognized, because it has no id. So the namenode that serves WebHDFS is not
# killed; only its leader is.
spared=$(describe "d['namenodes'][1]['id']")
web=webhdfs://$(describe "d['namenodes'][1]['http']")

touch "$work/killed"
java -Xmx600m -XX:TieredStopAtLevel=1 -cp "$work/classes:$(jars)" Operations "${2:-1}" "$work/stop" "$HDFS" "$apache_rpc" \
  "rpc=$HDFS,$apache_rpc" "web=$web,$apache_web" > "$work/answers" 2> "$work/operations.log" &
job=$!
if [ "$kills" = 0 ]; then sleep 30
else
  start_killer "$work/answers" "$spared"
  while kill -0 $job && [ "$(wc -l < "$work/killed")" -lt "$kills" ]; do sleep 0.5; done
fi
touch "$work/stop"
wait $job || { cat "$work/answers" "$work/operations.log" >&2; wrong "answers that are not those of an Apache HDFS"; }
ok "Hadoop's client over hdfs:// and webhdfs://: $(tail -n 1 "$work/answers") while the leader was killed $(wc -l < "$work/killed") times"
