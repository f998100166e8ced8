# HBase $version in one process, for the cluster $HDFS. Scripts source this file in $work, when the cluster runs.
# $hbase_settings may have more lines with a name and a value.
cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/hbase-$version
[ -d "$cache/lib" ] || {
  mkdir -p "$cache"
  maven -f "$clients/hadoop/hbase/pom.xml" -Dhbase="$version" dependency:copy-dependencies -DincludeScope=runtime \
    -DoutputDirectory="$cache/new"
  mv "$cache/new" "$cache/lib"
}
hbase_jdk=$(java_home hbase "$version")
info_port=$(free_port)
mkdir classes
{
  echo '<configuration>'
  while read -r name value; do [ -z "$name" ] || echo "<property><name>$name</name><value>$value</value></property>"; done << SETTINGS
hbase.rootdir $HDFS/hbase
hbase.tmp.dir $work/hbase
hbase.wal.provider asyncfs
hbase.unsafe.stream.capability.enforce true
hbase.zookeeper.quorum 127.0.0.1
hbase.zookeeper.property.clientPort $(free_port)
hbase.master.hostname localhost
hbase.master.port $(free_port)
hbase.master.info.port -1
hbase.regionserver.hostname localhost
hbase.regionserver.port $(free_port)
hbase.regionserver.info.port $info_port
hbase.regionserver.info.bindAddress 127.0.0.1
${hbase_settings:-}
SETTINGS
  echo '</configuration>'
} > classes/hbase-site.xml
printf '%s\n' log4j.rootLogger=INFO,out log4j.appender.out=org.apache.log4j.ConsoleAppender \
  log4j.appender.out.target=System.err log4j.appender.out.layout=org.apache.log4j.SimpleLayout > classes/log4j.properties
"$hbase_jdk/bin/javac" -cp "$cache/lib/*" -d classes "$clients/hadoop/hbase/Rows.java"
opened=()
for package in lang lang.reflect net nio util util.concurrent; do opened+=(--add-opens "java.base/java.$package=ALL-UNNAMED"); done
opened+=(--add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-opens java.base/jdk.internal.ref=ALL-UNNAMED)
opened+=(--add-exports java.base/jdk.internal.misc=ALL-UNNAMED)
java=("$hbase_jdk/bin/java" -Xmx1g -XX:TieredStopAtLevel=1 "${opened[@]}" ${KRB5_CONFIG:+"-Djava.security.krb5.conf=$KRB5_CONFIG"} -cp "classes:$HADOOP_CONF_DIR:$cache/lib/*")

hbase=
kill_hbase() { [ -z "$hbase" ] || { kill -9 "$hbase" && wait "$hbase"; } 2> /dev/null || true; }

# start_hbase LOG: one process with master, region server and ZooKeeper
start_hbase() {
  "${java[@]}" org.apache.hadoop.hbase.master.HMaster start 2> "$1" > /dev/null &
  hbase=$!
  wait_for grep -s 'Master has completed initialization' "$1" > /dev/null || { tail -n 20 "$1" >&2; wrong "HBase $version"; }
}

# rows write|check: see hbase/Rows.java
rows() { "${java[@]}" Rows "$1" 2> client.log || { grep Exception client.log | head -20 >&2; wrong "HBase $version: Rows $1"; }; }
