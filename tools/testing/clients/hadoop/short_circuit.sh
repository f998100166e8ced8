#!/usr/bin/env bash
# short_circuit.sh [secure]: Hadoop's client reads block files directly, and learns through shared memory when they
# are no longer good. With secure the cluster is closed, and the client has only a token.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
use_libhadoop
UP_OPTIONS="--short-circuit ${1:+--secure}"
start_cluster 1
if [ -n "${1:-}" ]; then
  for words in "fs -chown alice /" "token create alice --out $work/token"; do
    # shellcheck disable=SC2086 # a command line
    RFS_TLS_DIRECTORY=$(describe "d['tls']['directory']") "$rfs" $words > /dev/null
  done
  export HADOOP_TOKEN_FILE_LOCATION=$work/token
fi
hadoop "$here/short_circuit.java" "$CLUSTER/datanode1/data" 2> "$work/log" || { tail -n 30 "$work/log" >&2; wrong "short-circuit reads"; }
