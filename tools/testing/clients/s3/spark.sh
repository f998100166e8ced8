#!/usr/bin/env bash
# Spark's everyday operations over s3a://, with the S3A of its own Hadoop.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
version=4.3.0
use_spark "$version"
s3a=$(from_maven org.apache.hadoop:hadoop-aws:3.5.0 software.amazon.awssdk:bundle:2.35.4 \
  software.amazon.s3.analyticsaccelerator:analyticsaccelerator-s3:1.3.1)
start_s3 1
"$rfs" fs -mkdir /lake
export PYSPARK_SUBMIT_ARGS="--driver-class-path $s3a --conf spark.hadoop.fs.s3a.endpoint=$AWS_ENDPOINT_URL
  --conf spark.hadoop.fs.s3a.path.style.access=true pyspark-shell"
"$python" "$clients/hadoop/spark_job.py" s3a://lake $version 2> spark.log ||
  { grep -E "Error|Exception|Caused" spark.log | head -20 >&2; wrong "Spark $version"; }
same "$("$rfs" fs -cat "/lake/spark/$version/json/part-*" | wc -l)" 20000 "its table is read over hdfs://"
