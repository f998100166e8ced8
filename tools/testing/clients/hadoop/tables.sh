#!/usr/bin/env bash
# tables.sh hive|iceberg|delta|hudi...: these table formats on Spark 3.5, with an embedded Hive metastore and as a plain
# user, while the leader of three namenodes is killed again and again.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java mvn
use_spark 3.5.10
formats=$(from_maven org.apache.iceberg:iceberg-spark-runtime-3.5_2.12:1.12.0 io.delta:delta-{spark_2.12,storage}:3.3.3 \
  org.apache.hudi:hudi-spark3.5-bundle_2.12:1.2.0)
UP_OPTIONS="--namenodes 3 --no-flight"
start_cluster 3 rfs.raft.election-timeout=2000 fs.trash.interval=60
"$rfs" fs -mkdir -p /user/ann /tmp
"$rfs" fs -chown ann /user/ann
"$rfs" fs -chmod 1777 /tmp
cd "$work"
PAUSE_S=10 start_killer "$work/said"
HADOOP_USER_NAME=ann SPARK_LOCAL_IP=127.0.0.1 \
  PYSPARK_SUBMIT_ARGS="--driver-memory 1500m --driver-class-path '$formats' --driver-java-options '${SMALL_JVM[*]}' pyspark-shell" \
  "$python" "$here/tables_job.py" "$HDFS/user/ann" "$@" 2> spark.log | tee said ||
  { grep -E "WRONG|Error|Exception|Caused" spark.log | tail -n 20 >&2; wrong "the tables of $*"; }
stop_killer "$*"
same "$("$rfs" fsck / | grep -c 'is HEALTHY')" 1 "fsck finds no damage"
