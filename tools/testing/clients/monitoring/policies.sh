#!/usr/bin/env bash
# The access policies cannot be read for a while. A real Prometheus has the project's alerts.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need prometheus
echo '{"policyVersion": 7, "policies": []}' > "$work/policies.json"
UP_OPTIONS=--no-flight start_cluster 1 "rfs.ranger.policy.file=$work/policies.json" ranger.plugin.hdfs.policy.pollIntervalMs=300
PYTHONDONTWRITEBYTECODE=1 python3 "$here/policies.py" "$project" "$work" "$DESCRIPTION"
