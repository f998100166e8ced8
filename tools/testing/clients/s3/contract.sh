#!/usr/bin/env bash
# Hadoop's contract tests for file systems, over s3a://. With the argument "elsewhere" they use the bucket
# "contract" of the server that the variables of AWS name.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
s3a=$(from_maven org.apache.hadoop:hadoop-aws:3.4.3 software.amazon.awssdk:bundle:2.35.4 \
  software.amazon.s3.analyticsaccelerator:analyticsaccelerator-s3:1.3.1)
cache=$("$compat/setup.sh")
if [ "${1:-}" != elsewhere ]; then
  start_s3 1
  "$rfs" fs -mkdir /contract
fi
cd "$work"
javac -cp "$cache/lib/*" -d classes "$here/S3aContract.java"
java -Xmx1g -XX:TieredStopAtLevel=1 -cp "classes:$cache/conf:$cache/lib/*:$s3a" S3aContract
