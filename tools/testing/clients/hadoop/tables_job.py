"""What the table formats ask of a file system: python tables_job.py HOME_DIRECTORY FORMAT..."""
import sys
from concurrent.futures import ThreadPoolExecutor
from pyspark.sql import SparkSession

home, *formats = sys.argv[1:]
# Hive alone needs no further jars.
extensions = {
    "spark.sql.extensions":
        "io.delta.sql.DeltaSparkSessionExtension,org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
    "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
}
spark = SparkSession.builder.master("local[2]").enableHiveSupport().config(map={
    "spark.ui.enabled": "false",
    "spark.ui.showConsoleProgress": "false",
    "spark.locality.wait": "0",
    "spark.serializer": "org.apache.spark.serializer.KryoSerializer",
    "spark.sql.shuffle.partitions": "2",
    "spark.sql.sources.parallelPartitionDiscovery.parallelism": "2",
    "spark.sql.warehouse.dir": f"{home}/warehouse",
    **({} if formats == ["hive"] else extensions),
    "spark.sql.catalog.ice": "org.apache.iceberg.spark.SparkCatalog",
    "spark.sql.catalog.ice.type": "hadoop",
    "spark.sql.catalog.ice.warehouse": f"{home}/ice",
    "spark.databricks.delta.snapshotPartitions": "1",
    "spark.databricks.delta.retentionDurationCheck.enabled": "false",
    "spark.hadoop.hive.exec.dynamic.partition.mode": "nonstrict",
}).getOrCreate()
sql = spark.sql


def ok(what, frame, want):
    got = frame.collect()[0][0]
    if got != want:
        sys.exit(f"WRONG {what}: got {got}, wanted {want}")
    print(f"ok {what}", flush=True)


def insert_concurrently(table):
    """Six commits, three at a time. The formats rely on a rename that fails if its target exists."""
    with ThreadPoolExecutor(3) as pool:
        list(pool.map(lambda id: sql(f"insert into {table} values ({id}, 0)"), range(1000, 1006)))


def hive():
    sql("create database d")
    sql("create table d.t (id bigint) partitioned by (p string) stored as orc")
    sql("insert into d.t select id, element_at(array('a b', 'x:y=%/z', 'é', null), int(id % 4) + 1) from range(1000)")
    sql("insert overwrite table d.t partition (p = 'a b') select id from range(10)")
    sql("alter table d.t partition (p = 'é') rename to partition (p = 'e')")
    sql("alter table d.t rename to d.u")
    sql("msck repair table d.u")
    sql("analyze table d.u compute statistics")
    ok("Hive: dynamic partitions, overwrite, renames", sql("select count(*) from d.u"), 760)

    spark.range(5).selectExpr("string(id)").write.text(f"{home}/incoming")
    sql("create table d.l (s string) stored as textfile")
    sql(f"load data inpath '{home}/incoming' into table d.l")
    ok("Hive: load data", sql("select count(*) from d.l"), 5)

    sql("truncate table d.l")
    sql("drop table d.u")
    dropped = spark.read.option("recursiveFileLookup", "true").orc(f"{home}/.Trash/Current/user/ann/warehouse/d.db/u")
    ok("Hive: a dropped table is in the trash", dropped.groupBy().count(), 760)


def iceberg():
    sql("create table ice.d.t (id bigint, v int) using iceberg partitioned by (bucket(2, id)) "
        "tblproperties ('commit.retry.num-retries' = 20, 'write.delete.mode' = 'merge-on-read')")
    sql("insert into ice.d.t select id, 0 from range(100)")
    insert_concurrently("ice.d.t")
    sql("delete from ice.d.t where id < 10")
    sql("call ice.system.rewrite_data_files(table => 'd.t', options => map('min-input-files', '2'))")
    sql("call ice.system.expire_snapshots(table => 'd.t', older_than => timestamp '2100-01-01 00:00:00')")
    ok("Iceberg: concurrent commits, delete, compaction, expiry", sql("select count(*) from ice.d.t"), 96)


def delta():
    table = f"delta.`{home}/delta`"
    sql(f"create table {table} (id bigint, v int) using delta tblproperties ('delta.checkpointInterval' = 4)")
    sql(f"insert into {table} select id, 0 from range(100)")
    insert_concurrently(table)
    sql(f"delete from {table} where id < 10")
    sql(f"optimize {table}")
    sql(f"vacuum {table} retain 0 hours")
    ok("Delta: concurrent commits, checkpoints, optimize, vacuum", sql(f"select count(id + v) from {table}"), 96)


def hudi():
    options = {
        "hoodie.table.name": "t",
        "hoodie.datasource.write.table.type": "MERGE_ON_READ",
        "hoodie.datasource.write.recordkey.field": "id",
        "hoodie.datasource.write.precombine.field": "v",
        "hoodie.compact.inline": "true",
        "hoodie.compact.inline.max.delta.commits": "3",
        "hoodie.embed.timeline.server": "false",
        # The reader of the metadata table is built for Hadoop 2 (apache/hudi 5765).
        "hoodie.metadata.enable": "false",
    }
    for version in range(4):
        rows = spark.range(100 - version).selectExpr("id", f"{version} v")
        rows.write.format("hudi").options(**options).mode("append").save(f"{home}/hudi")
    total = spark.read.format("hudi").load(f"{home}/hudi").groupBy().sum("v")
    ok("Hudi: upserts by appends to log files, compaction", total, 294)


print(f"Spark {spark.version} has started", flush=True)
for name in formats:
    {"hive": hive, "iceberg": iceberg, "delta": delta, "hudi": hudi}[name]()
