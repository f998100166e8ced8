#!/usr/bin/env bash
# jobs.sh SPARK_VERSION HBASE_VERSION: a secure HA cluster of Apache is switched to rfs under Spark, which has only a token, and
# under HBase, which has its logs open. Then HBase is killed, the datanodes are exchanged, and no row may be missing.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
spark=$1 version=$2 journal_nodes=1
use_spark "$spark"
source "$here/ha_lib.sh"
"$rfs" fs -mkdir /hbase
"$rfs" fs -chown alice /hbase
login alice
"$rfs" token create -o alice.token > /dev/null
hbase_settings=$(for role in master regionserver; do
  printf '%s\n' "hbase.$role.keytab.file $secure/alice.keytab" "hbase.$role.kerberos.principal alice@EXAMPLE.TEST"
done)
source "$clients/hadoop/hbase_lib.sh"
job=
cleanup() { kill_hbase; [ -z "$job" ] || kill "$job" 2> /dev/null; stop_ha; }
start_hbase first.log
once ours "$nn1" adopt --prepare > prepared 2>&1 || wrong "--prepare: $(cat prepared)"

JAVA_TOOL_OPTIONS=-Djava.security.krb5.conf=$KRB5_CONFIG with_token "$work/alice.token" \
  "$python" "$clients/hadoop/spark_job.py" "$HDFS/user/alice" "$spark" > said 2> spark.log &
job=$!
WAIT_S=300 wait_for while_running grep appended said
rows write &
writer=$!
wait_for while_running "$rfs" fs -ls /hbase/data/default/rows
stop KILL nn1
start nn1 ours "$nn1" namenode --adopt
[ "$(wc -l < said)" -lt 9 ] || wrong "Spark had ended before the switch"
wait "$job" || { grep -E "Error|Exception|Caused" spark.log | head -20 >&2; wrong "Spark $spark"; }
job=
wait "$writer"
ok "Spark $spark and HBase $version have gone on across the switch"

kill_hbase
for number in 1 2; do
  stop TERM "dn$number"
  start "dn$number" ours "$secure/conf$number" datanode
  wait_for while_running test -e "$secure/data$number/current/rfs-boot-id"
done
start_hbase second.log
same "$(rows check)" "8000 rows, 5000 in the snapshot" "HBase finds all rows on the datanodes of rfs, also those in its open logs"
