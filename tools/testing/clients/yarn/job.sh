#!/usr/bin/env bash
# job.sh mapreduce|spark [token]: a job on YARN, with a NodeManager beside each of three datanodes. Staging, localized
# files, aggregated logs, the job's history and the ResourceManager's state are in rfs, whose leader is killed again and
# again. With token the cluster is `rfs up --secure`, and YARN and the job have only a delegation token each.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/yarn_lib.sh"
engine=$1 login=${2:-}
# Spark runs on the JDK of YARN.
[ "$engine" != spark ] || python=$("$clients/venv.sh" spark-4.3.0 pyspark==4.3.0)
UP_OPTIONS="--namenodes 3 --hosts --no-flight ${login:+--secure}"
start_cluster 3 rfs.raft.election-timeout=2000 hadoop.user.group.static.mapping.overrides=yarn=yarn
[ -z "$login" ] || { RFS_TLS_DIRECTORY=$(describe "d['tls']['directory']"); export RFS_TLS_DIRECTORY; }
cleanup() { stop_yarn; }
cd "$work"

"$rfs" fs -mkdir -p /user/{ann,yarn} /yarn /logs /history /events /tmp
"$rfs" fs -chown ann /user/ann
"$rfs" fs -chown yarn:yarn /user/yarn /yarn /logs /history
"$rfs" fs -chmod 1777 /logs /history /events /tmp
[ -z "$login" ] || for user in ann yarn; do "$rfs" token create $user --out $user.token > /dev/null; done
{ yes 'one two two' || true; } | head -c 3M > words
"$rfs" fs -D dfs.replication=1 -D dfs.blocksize=1048576 -put words /user/ann
echo side > side.txt
tar -czf side.tgz side.txt
"$rfs" fs -put side.tgz /tmp

# as USER COMMAND...
# shellcheck disable=SC2030 # only this command has the user
as() { (export HADOOP_USER_NAME=$1 ${login:+HADOOP_TOKEN_FILE_LOCATION=$work/$1.token}; "${@:2}"); }

configure_yarn 127.0.0.1 yarn.resourcemanager.{recovery.enabled=true,fs.state-store.uri=/yarn/state} \
  yarn.resourcemanager.store.class=org.apache.hadoop.yarn.server.resourcemanager.recovery.FileSystemRMStateStore \
  yarn.log-aggregation.file-formats=IFile,TFile \
  yarn.log-aggregation.file-controller.IFile.class=org.apache.hadoop.yarn.logaggregation.filecontroller.ifile.LogAggregationIndexedFileController
# shellcheck disable=SC2031 # only this command has the user
(export HADOOP_USER_NAME=yarn ${login:+HADOOP_TOKEN_FILE_LOCATION=$work/yarn.token}; yarn_java Daemons "$work/nodes" 127.0.0.{2,3,4}) > yarn.log 2>&1 &
yarn_pids+=($!)
await_node_managers 3
ok "YARN runs with its state in rfs"

run_mapreduce() {
  as ann count_words -files side.txt -archives hdfs:///tmp/side.tgz words counted
  stop_killer MapReduce
  same "$("$rfs" fs -cat '/user/ann/counted/part*' | xargs)" "one 262144 two 524288" "MapReduce counts words"
  # On three nodes, YARN waits for the right one only three heartbeats long.
  grep -q 'Data-local map tasks=[23]' job.log || wrong "few maps are data-local: $(grep 'map tasks=' job.log)"
  ok "most maps run beside the only replica of their block"
  local application; application=$(grep -om1 'application_[0-9_]*' job.log)
  # The application master, three maps and one reduce.
  has_all_logs() {
    as ann yarn_java org.apache.hadoop.yarn.client.cli.LogsCLI -applicationId "$application" > logs.txt 2> logs.err &&
      [ "$(grep '^Container: ' logs.txt | sort -u | wc -l)" -ge 5 ]
  }
  wait_for grep -q "Application just finished : $application" yarn.log
  wait_for has_all_logs
  ok "yarn logs finds the logs of all containers in rfs"
  has_history() { [ -n "$("$rfs" fs -find /history/done -name '*.jhist')" ]; }
  wait_for has_history
  ok "the history server has moved the job's history"
}

run_spark() {
  local spark; spark=$("$python" -c 'import pyspark; print(pyspark.__path__[0])')
  as ann env SPARK_SUBMIT_OPTS="${SMALL_JVM[*]}" PYSPARK_PYTHON="$python" "$spark/bin/spark-submit" --master yarn --deploy-mode cluster \
    --num-executors 1 --driver-memory 512m --executor-memory 512m --archives hdfs:///tmp/side.tgz#side \
    -c "spark.yarn.jars=local:$spark/jars/*" -c spark.eventLog.enabled=true -c spark.eventLog.dir=hdfs:///events \
    -c spark.ui.enabled=false -c spark.yarn.maxAppAttempts=1 -c spark.sql.shuffle.partitions=2 \
    -c "spark.yarn.appMasterEnv.PYSPARK_PYTHON=$python" -c spark.yarn.appMasterEnv.SPARK_LOCAL_IP=127.0.0.1 \
    -c "spark.driver.extraJavaOptions=${SMALL_JVM[*]}" -c "spark.executor.extraJavaOptions=${SMALL_JVM[*]}" \
    "$here/spark_job.py" > job.log 2>&1 || wrong "Spark on YARN: $(tail -n 20 job.log)"
  stop_killer "Spark on YARN"
  same "$("$rfs" fs -cat '/user/ann/counted/part*' | sort | xargs)" "one,262144 two,524288" "Spark on YARN in cluster mode counts words"
  same "$("$rfs" fs -ls /events | grep -c 'application_[0-9_]*$')" 1 "Spark's event log is complete"
}

PAUSE_S=5 start_killer "$work/job.log"
"run_$engine"
same "$("$rfs" fsck / | grep -c 'is HEALTHY')" 1 "fsck finds no damage"
