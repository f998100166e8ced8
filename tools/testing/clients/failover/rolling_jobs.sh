#!/usr/bin/env bash
# rolling_jobs.sh FLINK_VERSION HBASE_VERSION: a Flink job with checkpoints and a writer of HBase run through a rolling restart
# of three namenodes and three datanodes, with the timeouts of an installed cluster. Neither may restart or lose a row.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
UP_OPTIONS="--namenodes 3 --no-flight" start_cluster 3 dfs.heartbeat.interval=3 dfs.namenode.heartbeat.recheck-interval=300000 \
  dfs.namenode.safemode.extension=30000
cd "$work"
version=$2
source "$clients/hadoop/flink_lib.sh"
source "$clients/hadoop/hbase_lib.sh"
writer=
cleanup() { kill_hbase; xargs -r kill -9 <<< "$flink $writer" 2> /dev/null; }
start_hbase first.log
touch restarting
start_flink "$1" "$work/restarting"
"${java[@]}" Rows write restarting > acknowledged 2> writer.log &
writer=$!
wait_for test -s acknowledged
wait_for grep -q checkpoint flink.out
python3 -B "$here/restarter.py" "$CLUSTER" "$rfs" flink.out acknowledged
rm restarting
wait "$writer" || wrong "the writer of HBase: $(tail -n 20 writer.log)"
writer=
check_flink "$1"
same "$(grep attempt flink.out | sort -u)" "attempt 0" "the Flink job has not restarted"
# The next process has to read the rows from the write-ahead logs.
kill_hbase
start_hbase second.log
count=$(tail -n 1 acknowledged)
same "$(rows check)" "$count rows, 5000 in the snapshot" "HBase $version has all $count acknowledged rows"
