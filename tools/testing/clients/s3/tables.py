"""pyarrow and pyiceberg with the bucket `tables`. The variables of AWS name the gateway and the key."""
import os
import sys

import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.dataset as ds
from pyarrow import fs
from pyiceberg.catalog.sql import SqlCatalog

ROWS = 1_000_000
endpoint = os.environ["AWS_ENDPOINT_URL"]


def same(what, got, want):
    if got != want:
        sys.exit(f"WRONG {what}: got {got}, wanted {want}")
    print(f"ok {what}", flush=True)


def names(directory):
    return sorted(each.base_name for each in s3.get_file_info(fs.FileSelector(directory)))


rows = pa.table({"id": range(ROWS), "part": [each % 5 for each in range(ROWS)]})
s3 = fs.S3FileSystem(endpoint_override=endpoint, allow_bucket_creation=True, request_timeout=120)
s3.create_dir("tables")
for _ in range(2):
    ds.write_dataset(rows, "tables/arrow", filesystem=s3, format="parquet", partitioning=["part"],
                     partitioning_flavor="hive", existing_data_behavior="delete_matching")
table = ds.dataset("tables/arrow", filesystem=s3, partitioning="hive")
same("pyarrow writes a table, replaces it, and reads it", pc.sum(table.to_table()["id"]).as_py(), ROWS * (ROWS - 1) // 2)

s3.create_dir("tables/files/empty")
data = os.urandom(25 << 20)
with s3.open_output_stream("tables/files/a") as stream:
    stream.write(data)
s3.move("tables/files/a", "tables/files/b")
same("pyarrow moves a file that it wrote in parts", (names("tables/files"), s3.open_input_file("tables/files/b").read() == data),
     (["b", "empty"], True))
s3.delete_dir("tables/files")
same("pyarrow removes a directory", names("tables"), ["arrow"])

catalog = SqlCatalog("rfs", uri="sqlite:///catalog.db", warehouse="s3://tables/iceberg",
                     **{"s3.endpoint": endpoint, "s3.region": "us-east-1"})
catalog.create_namespace("sales")
iceberg = catalog.create_table("sales.orders", rows.schema)
iceberg.append(rows)
first = iceberg.current_snapshot().snapshot_id
iceberg.append(rows.slice(0, 100))
iceberg.delete("part == 0")
iceberg = catalog.load_table("sales.orders")
same("pyiceberg appends, deletes rows, and reads an old snapshot",
     (iceberg.scan().to_arrow().num_rows, iceberg.scan(snapshot_id=first).to_arrow().num_rows), (800_080, ROWS))
