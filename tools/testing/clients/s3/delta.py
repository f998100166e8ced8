"""python delta.py CLUSTER_DIRECTORY RFS ENDPOINT...: every commit that was acknowledged must be in the table once."""
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import pyarrow as pa
from cluster import Cluster, ok, until, wrong
from deltalake import CommitProperties, DeltaTable, write_deltalake

directory, rfs, *endpoints = sys.argv[1:]
TABLE = "s3://lake/table"
WRITERS = 8
KILLS = 3
COMMITS_BETWEEN_KILLS = 16
SCHEMA = pa.schema([("writer", pa.int64()), ("number", pa.int64())])
acknowledged = []
done = threading.Event()


def options(writer):
    return {"AWS_ENDPOINT_URL": endpoints[writer % len(endpoints)], "AWS_ALLOW_HTTP": "true", "timeout": "120s"}


def write(writer):
    number = 0
    while not done.is_set():
        row = pa.table([[writer], [number]], schema=SCHEMA)
        write_deltalake(TABLE, row, mode="append", storage_options=options(writer),
                        commit_properties=CommitProperties(max_commit_retries=1000))
        acknowledged.append((writer, number))
        number += 1


def wait_for_commits():
    wanted = len(acknowledged) + COMMITS_BETWEEN_KILLS
    until("the writers commit", lambda: len(acknowledged) >= wanted or any(each.done() for each in writers))


cluster = Cluster(directory, rfs)
DeltaTable.create(TABLE, SCHEMA, storage_options=options(0))
with ThreadPoolExecutor(WRITERS) as pool:
    writers = [pool.submit(write, writer) for writer in range(WRITERS)]
    try:
        for _ in range(KILLS):
            wait_for_commits()
            cluster.kill(cluster.leader())
            cluster.whole()
        wait_for_commits()
    finally:
        done.set()
for each in writers:
    each.result()

table = DeltaTable(TABLE, storage_options=options(1))
found = sorted((row["writer"], row["number"]) for row in table.to_pyarrow_table(engine="datafusion").to_pylist())
if found != sorted(acknowledged) or table.version() != len(found):
    wrong(f"{len(acknowledged)} commits were acknowledged, but version {table.version()} has {len(found)} rows. "
          f"Lost: {set(acknowledged) - set(found)}")
ok(f"delta-rs: all {len(found)} commits of {WRITERS} writers are there once, and the leader was killed {KILLS} times")
