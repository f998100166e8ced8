"""python streaming_job.py CLUSTER_DIRECTORY RFS: the job of streaming.sh."""
import sys

from pyspark.sql import SparkSession

from cluster import Cluster, ok, until, wrong

KEYS_PER_BATCH = 500

cluster = Cluster(*sys.argv[1:])
spark = (SparkSession.builder.master("local[2]").config("spark.ui.enabled", "false")
         .config("spark.sql.shuffle.partitions", "2").getOrCreate())


class Stream:
    """Deduplicates the keys 0, 1, 1, 2, 2 and so on. Each batch begins with the last key of the previous one, so lost state
    causes a duplicate."""

    def __init__(self, scheme):
        self.scheme = scheme
        self.root = f"{cluster.now()['hdfs'].replace('hdfs', scheme, 1)}/{scheme}"
        self.start()

    def start(self):
        source = spark.readStream.format("rate-micro-batch").option("rowsPerBatch", 2 * KEYS_PER_BATCH).load()
        self.query = (source.selectExpr("(value + 1) div 2 AS key").dropDuplicates().writeStream
                      .start(f"{self.root}/output", format="parquet", checkpointLocation=f"{self.root}/checkpoint"))

    def last_batch(self):
        progress = self.query.lastProgress
        return progress["batchId"] if progress else -1

    def advance(self, may_restart=False):
        """Waits for two more batches, so that one has run entirely after this call. A restarted query needs only one."""
        goal = self.last_batch() + 2
        until(f"{self.root} commits batch {goal}", lambda: not self.query.isActive or self.last_batch() >= goal, 600)
        if self.query.isActive:
            return
        if not may_restart:
            wrong(f"{self.root}: {self.query.exception()}")
        print(f"{self.root} restarts after: {str(self.query.exception())[:500]}", flush=True)
        self.start()
        self.advance()

    def check(self):
        """Checks the output of a stopped query. The sink may have committed one batch that the query has not reported."""
        keys = sorted(row.key for row in spark.read.parquet(f"{self.root}/output").collect())
        reported = self.last_batch() + 1
        if not any(keys == list(range(batches * KEYS_PER_BATCH + 1)) for batches in (reported, reported + 1)):
            wrong(f"{self.root}: {reported} batches have left {len(keys)} rows with {len(set(keys))} distinct keys")
        ok(f"Spark {spark.version} on {self.scheme}://: each of {len(keys)} keys exactly once, after three failovers and a restart")


streams = [Stream("hdfs"), Stream("webhdfs")]
for stream in streams:
    stream.advance()
# A client can use any namenode. Each is killed as the leader, so every client also loses its connection.
for name in cluster.names():
    cluster.transfer(name)
    cluster.kill(name)
    for stream in streams:
        # A WebHDFS request has no call ID. If the response to a rename is lost, its retry fails, and so does the query.
        stream.advance(may_restart=stream.scheme == "webhdfs")
    cluster.whole()
for stream in streams:
    stream.query.stop()
    stream.start()
    stream.advance()
    stream.query.stop()
for stream in streams:
    stream.check()
spark.stop()
