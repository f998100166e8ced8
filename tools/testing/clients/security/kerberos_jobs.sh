#!/usr/bin/env bash
# kerberos_jobs.sh spark|flink VERSION authentication|integrity|privacy [hdfs|swebhdfs]: a job on three namenodes with Kerberos.
# Every ticket lasts 30 s. The job has only a delegation token, which lasts as long unless it is renewed. The leader is killed
# again and again.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kerberized.sh"
version=$2 level=$3 scheme=${4:-hdfs} seconds=30
use_java_for "$1" "$version"
flink=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/flink-$version
if [ "$1" = spark ]; then use_spark "$version"
elif [ ! -d "$flink/lib" ]; then
  mkdir -p "$flink"
  maven -f "$clients/hadoop/flink/pom.xml" -Dflink="$version" dependency:copy-dependencies -DoutputDirectory="$flink/secure"
  mv -T "$flink/secure" "$flink/lib" || [ -d "$flink/lib" ]
fi
TICKET_LIFETIME=${seconds}s NAMENODES=3 start_secure rfs 2 "hadoop.rpc.protection=$level" "dfs.data.transfer.protection=$level" \
  dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding "dfs.namenode.delegation.token.renew-interval=${seconds}s" \
  dfs.namenode.delegation.key.update-interval=10000
login alice
home=$scheme://${HDFS#hdfs://}/user/alice
if [ "$scheme" = hdfs ]; then "$rfs" token create -o alice.token --renewer hdfs
else hadoop org.apache.hadoop.security.token.DtUtilShell get "$home" -renewer hdfs alice.token
fi > /dev/null
began=$SECONDS

# What a resource manager and bad luck do while the job runs.
(while login hdfs && "$rfs" token renew alice.token > /dev/null; do sleep $((seconds / 5)); done) 2> renewer.log &
renewer=$!
(while sleep $((seconds / 3)); [ ! -e finished ]; do fail_over; echo >> killed; done) &
killer=$!
cleanup() { kill "$renewer" "$killer" 2> /dev/null; stop_secure; }
job() {
  KRB5CCNAME=FILE:$work/none HADOOP_TOKEN_FILE_LOCATION=$work/alice.token JAVA_TOOL_OPTIONS=-Djava.security.krb5.conf=$KRB5_CONFIG "$@" \
    2> job.log || { cat renewer.log >&2; grep -E "Error|Exception|Caused" job.log | head -20 >&2; wrong "the job has failed"; }
}
if [ "$1" = spark ]; then job "$python" "$clients/hadoop/spark_job.py" "$home" "$version"
else
  count=900000
  javac -cp "$flink/lib/*" -d classes "$clients/hadoop/flink/Numbers.java"
  job java -Xmx1g -XX:TieredStopAtLevel=1 -cp "classes:$flink/lib/*:$(CONF=$HADOOP_CONF_DIR jars)" Numbers "$home" $count > /dev/null
  job "$rfs" fs -cat 'out/*/part-*' | sort -n > seen
  same "$(uniq seen | wc -l) $(wc -l < seen)" "$count $count" "Flink $version: each number is there once"
fi
touch finished
wait "$killer"
[ -s killed ] || wrong "no leader was killed"
ok "the job took $((SECONDS - began)) s, and the leader was killed $(wc -l < killed) times"

kill "$renewer"
login alice
expired() { ! HADOOP_TOKEN_FILE_LOCATION=alice.token "$rfs" fs -ls "$home" > /dev/null 2>&1; }
wait_for expired
refused "a token that is not renewed expires" 'expired|found in cache' env HADOOP_TOKEN_FILE_LOCATION=alice.token "$rfs" fs -ls "$home"
wait_for eval '! klist -s'
refused "so does a ticket" 'kinit' "$rfs" fs -ls
fail_over
login alice
echo late | "$rfs" fs -put - late
ok "the datanodes have logged in again from their keytabs"
no_faults
