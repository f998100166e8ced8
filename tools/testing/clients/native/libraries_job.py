"""python libraries_job.py LIBRARY hdfs://NAMESERVICE http://NAMENODE RPC_ADDRESS FILE
FILE is a local file of 5 MB. The cluster has a copy of it in /snakebite/file."""
import getpass
import os
import sys

library, root, web, rpc, local_file = sys.argv[1:]
data = open(local_file, "rb").read()


def ok(what, got, want):
    if got != want:
        sys.exit(f"WRONG {library}, {what}: got {str(got)[:200]}, wanted {str(want)[:200]}")
    print(f"ok {library}: {what}", flush=True)


def pyarrow():
    import pyarrow as pa
    from pyarrow import dataset, fs

    hdfs = fs.HadoopFileSystem("default", default_block_size=1 << 20)
    with hdfs.open_output_stream("/arrow/a b%") as out:
        out.write(data[:3_000_003])
        out.flush()
    with hdfs.open_append_stream("/arrow/a b%") as out:
        out.write(data[3_000_003:])
    hdfs.copy_file("/arrow/a b%", "/arrow/b")
    hdfs.move("/arrow/b", "/arrow/c")
    with hdfs.open_input_file("/arrow/c") as file:
        ok("write, append, copy, move, read", file.read(), data)
        ok("reads across two blocks and at the end",
           [file.read_at(99, 1048570), file.read_at(9, len(data))], [data[1048570:1048669], b""])

    table = pa.table({"id": range(100_000), "p": [i % 20 for i in range(100_000)]})
    dataset.write_dataset(table, "/arrow/t", filesystem=hdfs, format="parquet", partitioning=["p"], partitioning_flavor="hive")
    ok("partitioned Parquet", dataset.dataset("/arrow/t", filesystem=hdfs, partitioning="hive").to_table().num_rows, 100_000)
    ok("a missing file", hdfs.get_file_info("/arrow/none").type, fs.FileType.NotFound)
    hdfs.delete_dir_contents("/arrow")
    ok("an emptied directory", hdfs.get_file_info(fs.FileSelector("/arrow")), [])


def clickhouse():
    from chdb.session import Session

    with open("clickhouse.xml", "w") as file:
        site = os.path.join(os.environ["HADOOP_CONF_DIR"], "hdfs-site.xml")
        file.write(f"<clickhouse><hdfs><libhdfs3_conf>{site}</libhdfs3_conf></hdfs></clickhouse>")
    session = Session(":memory:?config-file=clickhouse.xml")

    def query(text):
        return str(session.query(text, "CSV")).strip()

    for by, base in ("address", f"hdfs://{rpc}/clickhouse1"), ("nameservice", f"{root}/clickhouse2"):
        query(f"insert into function hdfs('{base}/{{_partition_id}}.parquet', Parquet, 'n UInt64') "
              "partition by n % 5 select number from numbers(1000000)")
        ok(f"partitioned Parquet, by {by}", query(f"select sum(n) from hdfs('{base}/*.parquet')"), "499999500000")
        csv = f"hdfs('{base}/large.csv', CSV, 'n UInt64')"
        for _ in range(2):
            query(f"insert into function {csv} select number from numbers(2000000) settings hdfs_truncate_on_insert = 1")
        ok(f"overwrite, by {by}", query(f"select count() from {csv}"), "2000000")


def opendal():
    from opendal import Operator

    services = {
        "webhdfs": dict(endpoint=web, user_name=getpass.getuser(), atomic_write_dir=".tmp/"),
        "hdfs-native": dict(name_node=f"hdfs://{rpc}", enable_append="true"),
    }
    for service, options in services.items():
        files = Operator(service, root=f"/opendal-{service}", **options)
        files.create_dir("d/")
        files.write("d/a b", data, chunk=2 << 20)
        ok(f"write and read with {service}", files.read("d/a b"), data)
        found = [files.stat("d/a b").content_length, "d/a b" in [each.path for each in files.list("d/")]]
        files.delete("d/a b")
        ok(f"stat, list and delete with {service}", [*found, files.exists("d/a b")], [len(data), True, False])


def snakebite():
    from snakebite.client import Client

    host, port = rpc.split(":")
    hdfs = Client(host, int(port), use_trash=False)
    lengths = [each["length"] for each in (*hdfs.ls(["/snakebite"]), *hdfs.du(["/snakebite"]))]
    ok("ls, du and df", [lengths, hdfs.df()["capacity"] > 0], [[len(data)] * 2, True])
    changes = (hdfs.mkdir(["/snakebite/d"]), hdfs.touchz(["/snakebite/d/e"]), hdfs.rename(["/snakebite/d/e"], "/snakebite/e"),
               hdfs.chmod(["/snakebite/e"], 0o600), hdfs.delete(["/snakebite/d"], True))
    ok("changes", [each["result"] for change in changes for each in change], [True] * 5)
    ok("cat", b"".join(part for file in hdfs.cat(["/snakebite/file"]) for part in file), data)


{"pyarrow": pyarrow, "clickhouse": clickhouse, "opendal": opendal, "snakebite": snakebite}[library]()
# The threads of Java and of ClickHouse would keep the process alive.
os._exit(0)
