#!/usr/bin/env bash
# spark.sh VERSION [hdfs|local|webhdfs|failover|secure|swebhdfs|striped|zone KMS]: Spark from PyPI, with its own Hadoop client, writes and reads with this
# scheme. With failover it uses hdfs://nameservice, while the leader of three namenodes is killed again and again.
# With local it uses short-circuit reads. This needs Spark 3: the libhadoop.so of ../../compat crashes the Hadoop 3.5 in Spark 4.3.
# With secure and swebhdfs the cluster is closed, and the job has only a token.
# With striped all files are erasure-coded on six datanodes, two of which die during the job.
# With zone it works in an encryption zone, whose KMS is that of rfs or apache.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
version=$1
scheme=${2:-hdfs}
use_spark "$version"
[ "$scheme" != failover ] || UP_OPTIONS="--namenodes 3"
[[ $scheme != secure && $scheme != swebhdfs ]] || UP_OPTIONS=--secure
[ "$scheme" != local ] || { UP_OPTIONS=--short-circuit; use_libhadoop; }
if [ "$scheme" = zone ]; then
  source "$clients/security/kms_lib.sh"
  start_cluster_with_kms "$3" 3
  { "$rfs" key create spark; "$rfs" fs -mkdir /spark; "$rfs" fs -chown ann /spark; "$rfs" crypto -createZone -keyName spark -path /spark; } > /dev/null
  export HADOOP_USER_NAME=ann
elif [ "$scheme" = striped ]; then
  # Two threads can hit a race in the erasure encoder of Hadoop's client (HADOOP-19900).
  export JOB_MASTER='local[1]'
  UP_OPTIONS=--no-restart start_cluster 6 dfs.namenode.ec.system.default.policy=RS-3-2-1024k
  hadoop org.apache.hadoop.hdfs.tools.ECAdmin -setPolicy -path / > /dev/null
else start_cluster 3
fi
case $scheme in
  hdfs | local | failover | striped | zone) root=$HDFS ;;
  webhdfs) root=webhdfs://${WEB#http://} ;;
  secure | swebhdfs)
    root=$HDFS
    [ "$scheme" = secure ] || root=swebhdfs://${WEB#https://}
    for words in "fs -chown alice /" "token create alice --out $work/token"; do
      # shellcheck disable=SC2086 # a command line
      RFS_TLS_DIRECTORY=$(describe "d['tls']['directory']") "$rfs" $words > /dev/null
    done
    export HADOOP_TOKEN_FILE_LOCATION=$work/token
    ;;
  *) wrong "scheme $scheme" ;;
esac
cd "$work"
touch said
[ "$scheme" != failover ] || start_killer "$work/said"
if [ "$scheme" = striped ]; then
  # The first datanode stays for Flight.
  for each in 1 2; do
    until [ "$(wc -l < said)" -ge $((2 * each - 1)) ]; do sleep 0.2; done
    kill -9 "$(describe "d['datanodes'][$each]['pid']")"
  done &
  killer=$!
  cleanup() { kill "$killer" 2>/dev/null; }
fi
SPARK_SUBMIT_OPTS=${SMALL_JVM[*]} "$python" "$here/spark_job.py" "$root" "$version" 2> spark.log > >(tee said) || { grep -E "Error|Exception|Caused" "$work/spark.log" | head -20 >&2; tail -20 "$work/spark.log" >&2; wrong "Spark $version"; }
[ "$scheme" != failover ] || stop_killer "Spark $version"
if [ "$scheme" = local ]; then
  total() { for http in $(describe "' '.join(n['http'] for n in d['datanodes'])"); do curl -s "$http/metrics"; done | awk -v name="$1" '$1 == name { sum += $2 } END { print sum }'; }
  opens=$(total rfs_datanode_short_circuit_opens_total)
  [ "$opens" -gt 20 ] || wrong "Spark $version has opened only $opens replicas directly"
  same "$(total rfs_datanode_read_bytes_total)" 0 "Spark $version has opened $opens replicas directly, and no datanode has sent a byte"
fi
if [[ $scheme$TARGET =~ ^(hdfs|local|striped|zone)rfs$ ]]; then
  python=$("$clients/venv.sh" web hdfs==2.7.3 requests==2.34.2 fsspec==2027.1.0 pyarrow==27.0.0 duckdb==2.0.1)
  "$python" "$clients/web/flight_table.py" "$DESCRIPTION" "/spark/$version/parquet" "$work/as-read"
fi
