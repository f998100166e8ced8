#!/usr/bin/env bash
# streaming.sh VERSION: Structured Streaming of that Spark keeps its checkpoints, its state and its output in rfs, over hdfs:// and
# over webhdfs://, while the leader is killed. Every row must arrive exactly once.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
use_spark "$1"
UP_OPTIONS="--namenodes 3 --no-flight" start_cluster 3
cd "$work"
SPARK_LOCAL_IP=127.0.0.1 SPARK_SUBMIT_OPTS=${SMALL_JVM[*]} "$python" -B "$here/streaming_job.py" "$CLUSTER" "$rfs" 2> spark.log ||
  wrong "Spark $1: $(grep -vP '^\tat ' spark.log | tail -n 30)"
