#!/usr/bin/env bash
# Eight writers of delta-rs append to one table through two gateways, while the leader is killed three times.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
python=$(python_with_tables)
UP_OPTIONS="--namenodes 3" start_s3 1
start_gateway
"$rfs" fs -mkdir /lake
PYTHONPATH=$clients/failover "$python" "$here/delta.py" "$CLUSTER" "$rfs" "$AWS_ENDPOINT_URL" "http://127.0.0.1:$GATEWAY"
