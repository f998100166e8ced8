#!/usr/bin/env bash
# Spark and Hive's metastore work under policies without the fallback to modes, with three namenodes.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java
use_spark 4.3.0

# policy PATH RECURSIVE ACCESS: a policy that gives this access to all users
policy() {
  echo '{"name": "'"$1"'", "resources": {"path": {"values": ["'"$1"'"], "isRecursive": '"$2"'}},
    "policyItems": [{"groups": ["public"], "accesses": [{"type": "'"$3"'"}]}]}'
}
echo "{\"policies\": [$(policy / false execute), $(policy /user false execute), $(policy '/user/{USER}' true _ALL),
  $(policy /tmp true _ALL)]}" > "$work/policies.json"
UP_OPTIONS="--namenodes 3 --no-flight"
start_cluster 1 dfs.replication=1 fs.trash.interval=60 "rfs.ranger.policy.file=$work/policies.json" \
  xasecure.add-hadoop-authorization=false "rfs.ranger.audit.file=$work/ranger.log"
# The superuser owns both directories, so only the policies let the user write there.
"$rfs" fs -mkdir -p /user/ann /tmp
cd "$work"
HADOOP_USER_NAME=ann SPARK_LOCAL_IP=127.0.0.1 \
  PYSPARK_SUBMIT_ARGS="--driver-memory 1500m --driver-java-options '${SMALL_JVM[*]}' pyspark-shell" \
  "$python" "$clients/hadoop/tables_job.py" "$HDFS/user/ann" hive 2> spark.log ||
  { grep -E "WRONG|Error|Exception|Caused" spark.log | tail -n 20 >&2; wrong "Hive's tables without the fallback"; }
same "$(grep '"result":0' ranger.log)" "" "the policies have denied nothing to Spark"
"$rfs" fs -chmod -R 777 /user/ann
refused "the modes give another user nothing" "Permission denied" env HADOOP_USER_NAME=bob "$rfs" fs -stat /user/ann/warehouse
