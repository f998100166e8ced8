#!/usr/bin/env bash
# Uploads where their hidden files matter: in an encryption zone, with erasure coding, at a quota, and in a killed gateway.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
python=$(python_with_boto3)
UP_OPTIONS=--kms start_s3 3 dfs.blocksize=4194304 dfs.replication=1
"$rfs" fs -mkdir -p /data/{zone,coded,quota,killed}
"$rfs" key create data > /dev/null
"$rfs" crypto -createZone -keyName data -path /data/zone > /dev/null
"$rfs" ec -enablePolicy -policy XOR-2-1-1024k &> /dev/null
"$rfs" ec -setPolicy -policy XOR-2-1-1024k -path /data/coded > /dev/null
"$rfs" dfsadmin -setSpaceQuota 9m /data/quota
"$rfs" fs -chown -R alice /data
# The KMS gives no keys to a superuser.
eval "$("$rfs" s3 key create alice | grep AWS_)"
start_gateway
HADOOP_USER_NAME=alice "$python" "$here/staging.py" "$rfs" "$GATEWAY" "${gateways[-1]}"
