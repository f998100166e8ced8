#!/usr/bin/env bash
# readme.sh VERSION: runs the README's example with that version of Spark, curl and fsck. Only its port is replaced.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java curl
use_spark "$1"
cd "$project"
# The shell that the first line opens reads the other lines from the same input, as it would from a terminal.
code_of README.md sh 'Use it like HDFS' | sed "s/9870/$(free_port)/" |
  PATH=$(dirname "$python"):$PATH TMPDIR=$work SPARK_LOCAL_IP=127.0.0.1 SPARK_SUBMIT_OPTS=${SMALL_JVM[*]} bash -e > "$work/output" 2> "$work/errors" ||
  wrong "the README's example: $(tail -n 20 "$work/output" "$work/errors")"

listed=$(grep -oP '"pathSuffix":"\K[^"]+' "$work/output") || wrong "curl has listed nothing: $(tail -n 20 "$work/errors")"
[[ $listed == _SUCCESS*part-00000-*.parquet ]] || wrong "Spark has not committed its table: $listed"
ok "curl lists the table that Spark $1 has committed"
same "$(grep -oP '^/numbers/\K\S+' "$work/output")" "$listed" "fsck checks the same files"
same "$(grep -c "'/numbers' is HEALTHY" "$work/output")" 1 "fsck reports that the table is healthy"
