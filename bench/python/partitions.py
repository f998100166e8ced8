"""partitions.py PARTITIONS ROUNDS ROOT...: Spark writes a table with many partitions, then lists and reads it.

The roots alternate in each round. Prints JSON: for each root, the durations of its rounds in ms.
"""
import json
import os
import sys
import time
from pyspark.sql import SparkSession

partitions, rounds, roots = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:]
os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
spark = (SparkSession.builder.master("local[2]").config("spark.ui.enabled", "false")
         .config("spark.ui.showConsoleProgress", "false").config("spark.driver.memory", "1g").getOrCreate())


def job(path, count):
    rows = 1000 * count
    start = time.monotonic()
    spark.range(0, rows, 1, 2).selectExpr("id", "id div 1000 as day").write.partitionBy("day").parquet(path)
    written = time.monotonic()
    total = spark.read.parquet(path).selectExpr("sum(id)").first()[0]
    assert total == rows * (rows - 1) // 2, total
    return {"write": 1000 * (written - start), "read": 1000 * (time.monotonic() - written)}


for root in roots:
    job(f"{root}/warm-up", partitions // 5)
durations = [[job(f"{root}/table-{number}", partitions) for root in roots] for number in range(rounds)]
print(json.dumps(list(zip(*durations))))
