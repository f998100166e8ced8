#!/usr/bin/env bash
# Follows the guide to Hive and Trino with a real metastore, HiveServer2 and Trino, while the leader is killed repeatedly.
# All that concerns rfs comes from the guide. This script adds only an installation of each server for one small machine.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/servers_lib.sh"
need java mvn psql
python=$("$clients/venv.sh" sql-clients trino==0.341.0 impyla==0.24.0)
# Maven Central has no distribution of HiveServer2, so it is assembled from its libraries.
hive_jars=$(WITHOUT_GROUPS='org.pac4j org.opensaml org.apache.hbase org.pentaho' with_dependencies \
  org.apache.hive:hive-service:4.0.1 org.apache.tez:tez-{dag,mapreduce}:0.10.4 org.apache.hadoop:hadoop-{client,hdfs}:3.3.6)
metastore=$(archive_from_maven org.apache.hive:hive-standalone-metastore-server:4.0.1:tar.gz:bin)
trino=$(archive_from_maven io.trino:trino-server:476:tar.gz)
hive_jdk=$(java_home hive 4.0.1)
metastore_port=$(free_port) hive_port=$(free_port) trino_port=$(free_port)

# guide LANGUAGE HEADING: prints the guide's code, with the addresses and the directory of this run
guide() {
  code_of docs/use/hive-and-trino.md "$@" | sed -E "s/(hive|trino)-host/127.0.0.1/; s/:9083/:$metastore_port/; s|/etc/rfs|$CONF|g"
}

# add_properties HEADING FILE...: inserts the XML of that section into configuration files
add_properties() {
  guide xml "$1" > properties.xml
  sed -i '/<configuration>/r properties.xml' "${@:2}"
}

start_hive() {
  local database password address class_path java
  POSTGRES_DIRECTORY=$(mktemp -d "${TMPDIR:-/tmp}/rfs-postgres-XXXXXX")
  database=$("$compat/postgres.sh" up "$POSTGRES_DIRECTORY")
  IFS=@ read -r password address <<< "${database#postgres://rfs:}"
  psql -1 -v ON_ERROR_STOP=1 -f "$metastore/scripts/metastore/upgrade/postgres/hive-schema-4.0.0.postgres.sql" "$database" > schema.log
  mkdir hive
  hadoop_xml javax.jdo.option.Connection{"URL=jdbc:postgresql://$address",DriverName=org.postgresql.Driver,UserName=rfs,"Password=$password"} \
    hive.{metastore,server2}.thrift.bind.host=127.0.0.1 "hive.server2.thrift.port=$hive_port" hive.server2.webui.port=0 \
    hive.execution.engine=tez tez.{local.mode,local.mode.without.network,runtime.optimize.local.fetch,ignore.lib.uris}=true \
    tez.runtime.io.sort.mb=16 hive.tez.container.size=512 "hadoop.tmp.dir=$work/hive" \
    hive.{stats.column.autogather,scheduled.queries.executor.enabled}=false > hive/hive-site.xml
  add_properties Hive hive/hive-site.xml
  # These three jars contain other versions of classes that Hive needs.
  class_path=$(compgen -G "$hive_jars.jar" | grep -vE 'hadoop-client-api|HikariCP-java7|slf4j-reload4j' | sort | paste -sd:)
  java=("$hive_jdk/bin/java" -Xmx900m "${SMALL_JVM[@]}" -DHADOOP_USER_NAME=hive "-Djava.io.tmpdir=$work/hive"
    --add-opens=java.base/{java.{net,nio,io,time},java.util.{concurrent,concurrent.atomic,regex},sun.nio.ch}"=ALL-UNNAMED"
    -cp "hive:$CONF:${hive_jars%/*}/hive-exec-4.0.1.jar:$class_path:$metastore/lib/*")
  start_server metastore "${java[@]}" org.apache.hadoop.hive.metastore.HiveMetaStore -p "$metastore_port"
  wait_for_server metastore is_listening "$metastore_port"
  start_server hiveserver2 "${java[@]}" org.apache.hive.service.server.HiveServer2
}

start_trino() {
  mkdir -p etc/catalog plugin trino
  ln -s "$trino/plugin/hive" plugin
  printf '%s\n' "http-server.http.port=$trino_port" "discovery.uri=http://127.0.0.1:$trino_port" \
    node.{environment,id}=test node.{internal-address,bind-ip}=127.0.0.1 > etc/config.properties
  guide properties Trino > etc/catalog/hive.properties
  start_server trino java -Xmx1500m -XX:+UseG1GC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m \
    -Djdk.attach.allowAttachSelf=true --add-modules=jdk.incubator.vector --enable-native-access=ALL-UNNAMED \
    -DHADOOP_USER_NAME=trino "-Djava.io.tmpdir=$work/trino" -Dconfig=etc/config.properties -cp "$trino/lib/*" io.trino.server.TrinoServer
}

# run_statements Hive|Trino PORT
run_statements() { guide sql "$1" | "$python" "$here/hive_trino_statements.py" "$@" "$work/killed" | tee -a progress; }

UP_OPTIONS="--namenodes 3 --no-flight" start_cluster 3
cd "$work"
add_properties 'Prepare the cluster' "$CLUSTER"/{namenode*/,}conf/core-site.xml
guide sh 'Prepare the cluster' | PATH=$(dirname "$rfs"):$PATH bash -ex > prepare.log 2>&1 || wrong "the guide's commands: $(tail prepare.log)"
start_trino
start_hive
wait_for_server hiveserver2 is_listening "$hive_port"
wait_for_server trino grep -q 'SERVER STARTED' trino.log

PAUSE_S=3 start_killer "$work/progress"
run_statements Hive "$hive_port"
run_statements Trino "$trino_port"
stop_killer "Hive and Trino"
same "$("$rfs" fs -stat '%n %u' '/user/hive/warehouse/*')" "trips ann" "the dropped tables have left no files, and the other belongs to its user"
