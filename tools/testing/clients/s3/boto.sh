#!/usr/bin/env bash
# boto.sh [secure]: boto3 as the users of a tenant. With secure the cluster is closed, and the gateway has TLS.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
python=$(python_with_boto3)
[ -z "${1:-}" ] || UP_OPTIONS=--secure
start_s3 1 "rfs.audit.file=$work/audit.log" dfs.blocksize=4194304 rfs.s3.bucket.mapped=/sales/deep/down \
  rfs.s3.public-buckets=sales \
  "hadoop.user.group.static.mapping.overrides=alice=sales;bob=sales;eve=eve"
proof=SIMPLE
if [ -n "${1:-}" ]; then
  AWS_CA_BUNDLE=$(describe "d['tls']['ca']") RFS_TLS_DIRECTORY=$(describe "d['tls']['directory']") proof=TOKEN
  export AWS_CA_BUNDLE RFS_TLS_DIRECTORY
fi
"$python" "$here/boto.py" "$rfs" "$work/audit.log" $proof
# On a busy machine, the check of the health may time out.
is_ready() { "$rfs" doctor > ./doctor || true; grep 'The S3 gateway .* is ready' doctor > /dev/null; }
wait_for is_ready || wrong "rfs doctor: $(cat doctor)"
! grep -r -l "$AWS_SECRET_ACCESS_KEY" "$CLUSTER" audit.log || wrong "a secret is on the disk"
ok "rfs doctor checks the gateway, and no file of the cluster has a secret"
