#!/usr/bin/env bash
# colinmarc/hdfs, a client library for Go, and its command line tool.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need go
hdfs=$(go_client)
start_cluster 3
unset HADOOP_CONF_DIR
export HADOOP_NAMENODE=${HDFS#hdfs://} HADOOP_USER_NAME
HADOOP_USER_NAME=$(id -un)
random_bytes 150 > "$work/data"
"$hdfs" mkdir -p /go/in
"$hdfs" put "$work/data" "/go/in/a file"
same "$("$hdfs" cat "/go/in/a file" | digest)" "$(digest < "$work/data")" "Go client: 150 MB put and cat"
same "$("$hdfs" ls /go/in)" "a file" "Go client: ls"
"$hdfs" mv "/go/in/a file" /go/b
same "$("$hdfs" checksum /go/b | wc -l)" "1" "Go client: mv and checksum"
printf '%s\n' one two three > "$work/lines"
"$hdfs" put "$work/lines" /go/lines
same "$("$hdfs" head -n 1 /go/lines) $("$hdfs" tail -c 6 /go/lines)" "one three" "Go client: head and tail"
"$hdfs" mkdir /go/parts
"$hdfs" mv /go/lines /go/parts/1
"$hdfs" put "$work/lines" /go/parts/2
"$hdfs" getmerge /go/parts "$work/merged"
same "$(digest < "$work/merged")" "$(cat "$work/lines" "$work/lines" | digest)" "Go client: getmerge"
"$hdfs" truncate 4 /go/parts/2
# The datanodes cut the block a moment later. Then the file's status has the new length.
# Newer versions print the replication factor in the second column.
cut_off() { [ "$("$hdfs" ls -l /go/parts/2 | awk '{ print $2 == 3 ? $5 : $4 }')" = 4 ]; }
wait_for cut_off
"$hdfs" get /go/parts/2 "$work/cut"
same "$(cat "$work/cut") $("$hdfs" du -s /go/parts | awk '{ print $1 }')" "one 18" "Go client: truncate, du and get"
"$hdfs" touch /go/empty
"$hdfs" test -z /go/empty && "$hdfs" test -d /go/parts && ! "$hdfs" test -e /go/none || wrong "Go client: touch and test"
ok "Go client: touch and test"
"$hdfs" chown ann:staff /go/b
"$hdfs" ls -l /go | grep -e 'ann *staff' > /dev/null || wrong "Go client: chown"
ok "Go client: chown"
same "$("$hdfs" df | wc -l)" "2" "Go client: df"
"$hdfs" chmod 600 /go/b
"$hdfs" ls -l /go | grep -e '-rw-------' > /dev/null || wrong "Go client: chmod"
ok "Go client: chmod and ls -l"
"$hdfs" rm -r /go
same "$("$hdfs" ls /)" "" "Go client: rm -r"
