#!/usr/bin/env bash
# Spark overwrites the wrong table. After a failover, -undelete brings it back with its ACLs and its erasure coding.
# Then Spark overwrites partitions, and the steps of the guide bring their rows back.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
use_spark 4.3.0
UP_OPTIONS="--namenodes 3 --no-flight" start_cluster 3 rfs.delete.retention=1d rfs.delete.retention.min-free=0 \
  dfs.namenode.ec.system.default.policy=XOR-2-1-1024k
cd "$work"
spark() {
  "$python" -c "from pyspark.sql import SparkSession
spark = SparkSession.builder.master('local[2]').config('spark.ui.enabled', 'false').getOrCreate()
table = '$HDFS/warehouse/sales'
$1" 2> spark.log || { tail -20 spark.log >&2; wrong "Spark"; }
}
described() { "$rfs" fs -getfacl -R /warehouse/sales; "$rfs" fs -ls -R -e /warehouse/sales; }

"$rfs" fs -mkdir /warehouse
"$rfs" ec -setPolicy -path /warehouse > /dev/null
spark "spark.range(500_000).selectExpr('id', 'id % 3 as part').write.partitionBy('part').parquet(table)"
"$rfs" fs -setfacl -R -m user:ann:r-x /warehouse/sales
before=$(described)
grep 'XOR-2-1-1024k.*parquet' <<< "$before" > /dev/null || wrong "the table is not erasure-coded: $before"
spark "spark.range(3).write.mode('overwrite').parquet(table)"
"$rfs" fs -undelete -list /warehouse

leader=$("$rfs" haadmin -getAllServiceState | awk '$2 == "active" { print $1 }')
kill -9 "$(describe "next(n['pid'] for n in d['namenodes'] if n['rpc'].endswith(':${leader##*:}'))")"
! "$rfs" fs -undelete /warehouse/sales || wrong "the new table was overwritten"
"$rfs" fs -mv /warehouse/sales /warehouse/wrong
"$rfs" fs -undelete /warehouse/sales
[ "$(described)" = "$before" ] || wrong "the table is not as it was: $(described)"
ok "the table has its files, ACLs and erasure coding"
same "$(spark "print(spark.read.parquet(table).selectExpr('sum(id)').first()[0])")" 124999750000 "Spark reads all its rows"

spark "spark.range(2).selectExpr('id', 'id as part').write.option('partitionOverwriteMode', 'dynamic').mode('overwrite').partitionBy('part').parquet(table)"
! said=$("$rfs" fs -undelete -since 30m /warehouse/sales 2>&1) || wrong "no partition was skipped: $said"
same "$(grep -oP 'sales/\Kpart=\d(?=: it exists)' <<< "$said" | xargs)" "part=0 part=1" "-undelete -since names the overwritten partitions"
"$rfs" fs -mkdir /warehouse/replaced
"$rfs" fs -mv /warehouse/sales/part={0,1} /warehouse/replaced
"$rfs" fs -undelete -since 30m /warehouse/sales
same "$(spark "print(spark.read.parquet(table).selectExpr('sum(id)').first()[0])")" 124999750000 "Spark reads the old rows again"
[[ $("$rfs" top) =~ JOB.*local-[0-9]+ ]] || wrong "rfs top names no job of Spark: $("$rfs" top)"
ok "rfs top names Spark's jobs"
