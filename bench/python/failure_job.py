"""Spark for bench/src/failures. Each line of the input names a function below, and gets an empty JSON object when that has ended."""
import sys
import uuid
from pyspark.sql import SparkSession

FILES, ROWS = 96, 4_800_000
# A task gets four attempts, as on a cluster.
spark = (SparkSession.builder.master("local[8,4]").config("spark.ui.enabled", "false")
         .config("spark.ui.showConsoleProgress", "false").config("spark.driver.memory", "2g")
         # One task for each file.
         .config("spark.sql.files.maxPartitionBytes", "4m").getOrCreate())


def prepare():
    spark.range(0, ROWS, 1, FILES).write.parquet("/in")
    job()


def job():
    path = f"/out/{uuid.uuid4()}"
    spark.read.parquet("/in").selectExpr("2 * id as twice").write.parquet(path)
    total = spark.read.parquet(path).selectExpr("sum(twice)").first()[0]
    assert total == ROWS * (ROWS - 1), total


def mkdir():
    path = spark._jvm.org.apache.hadoop.fs.Path(f"/{uuid.uuid4()}")
    assert path.getFileSystem(spark._jsc.hadoopConfiguration()).mkdirs(path)


for line in sys.stdin:
    {"prepare": prepare, "job": job, "mkdir": mkdir}[line.strip()]()
    print("{}", flush=True)
