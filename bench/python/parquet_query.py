"""parquet_query.py SCRATCH FILES ROWS COLUMNS: Spark sums three columns of a table of random 64-bit integers.

Each line of the input is "write URI" or "query URI". Each line of the output has its duration as JSON.
"""
import glob
import json
import os
import sys
import time
from pyspark.sql import SparkSession

scratch, (files, rows, columns) = sys.argv[1], map(int, sys.argv[2:])
os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
# One task reads each file, and all run at the same time.
spark = (SparkSession.builder.master(f"local[{files}]").config("spark.ui.enabled", "false")
         .config("spark.ui.showConsoleProgress", "false").config("spark.driver.memory", "2g")
         .config("spark.local.dir", scratch).config("spark.hadoop.dfs.replication", "1").getOrCreate())
Path = spark._jvm.org.apache.hadoop.fs.Path


def query(uri):
    return list(spark.read.parquet(uri).selectExpr(*(f"sum(c{i * columns // 3} % 1000)" for i in range(3))).first())


local = f"{scratch}/table"
spark.range(0, rows, 1, 1).selectExpr(*(f"xxhash64(id, {i}) as c{i}" for i in range(columns))).write.parquet(f"file://{local}")
expected = [files * total for total in query(f"file://{local}")]
[part] = glob.glob(f"{local}/*.parquet")

for line in sys.stdin:
    command, uri = line.split()
    start = time.monotonic()
    if command == "write":
        fs = Path(uri).getFileSystem(spark._jsc.hadoopConfiguration())
        for number in range(files):
            fs.copyFromLocalFile(Path(f"file://{part}"), Path(f"{uri}/{number}.parquet"))
    else:
        assert query(uri) == expected
    print(json.dumps({"seconds": time.monotonic() - start}), flush=True)
