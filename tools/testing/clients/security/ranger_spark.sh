#!/usr/bin/env bash
# Spark reads a table that only a policy opens to it, and is refused after the policy has changed: over hdfs:// with three
# namenodes, and through the S3 gateway.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$clients/s3/s3_lib.sh"
use_spark 4.3.0
s3a=$(from_maven org.apache.hadoop:hadoop-aws:3.5.0 software.amazon.awssdk:bundle:2.35.4 \
  software.amazon.s3.analyticsaccelerator:analyticsaccelerator-s3:1.3.1)

# policy VERSION USER: the policy that opens the table to one user
policy() {
  echo '{"serviceName": "lake", "policyVersion": '"$1"', "policies": [{"id": 1, "name": "sales",
    "resources": {"path": {"values": ["/lake/sales"], "isRecursive": true}},
    "policyItems": [{"users": ["'"$2"'"], "accesses": [{"type": "read"}, {"type": "execute"}]}]}]}'
}
policy 1 alice > "$work/policies.json"
policy 2 bob > "$work/next.json"
port=$(free_port)
node "$project/features/ranger/dist/tests/admin/main.js" "$work" "$port" > /dev/null &
admin=$!
cleanup() { kill $admin; }
UP_OPTIONS="--namenodes 3" start_s3 1 xasecure.add-hadoop-authorization=true \
  dfs.namenode.inode.attributes.provider.class=org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer \
  ranger.plugin.hdfs.{service.name=lake,policy.rest.url=http://127.0.0.1:"$port",policy.pollIntervalMs=200}

"$rfs" fs -mkdir -p /lake/sales
seq 100 | "$rfs" fs -put - /lake/sales/part-0.csv
"$rfs" fs -chmod -R 700 /lake/sales
read -r AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY < <("$rfs" s3 key create alice --json |
  python3 -c 'import json, sys; key = json.load(sys.stdin); print(key["accessKey"], key["secretKey"])')
export PYSPARK_SUBMIT_ARGS="--driver-class-path $s3a --conf spark.hadoop.fs.s3a.endpoint=$AWS_ENDPOINT_URL
  --conf spark.hadoop.fs.s3a.path.style.access=true pyspark-shell"
HADOOP_USER_NAME=alice "$python" "$here/ranger_spark.py" "$WEB" "$HDFS/lake/sales" s3a://lake/sales 2> spark.log ||
  { grep -E "Error|Exception|Caused" spark.log | head -20 >&2; wrong Spark; }
