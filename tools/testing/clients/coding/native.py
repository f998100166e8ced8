"""native.py hdfs://host:port put|get LOCAL_DIRECTORY DIRECTORY: copies the files of a directory with hdfs-native."""
import pathlib
import sys

from hdfs_native import Client

client, way, local, remote = Client(sys.argv[1]), sys.argv[2], pathlib.Path(sys.argv[3]), sys.argv[4]
if way == "put":
    for file in local.iterdir():
        with client.create(f"{remote}/{file.name}") as out:
            out.write(file.read_bytes())
else:
    local.mkdir()
    for status in client.list_status(remote):
        with client.read(status.path) as file:
            (local / status.path.split("/")[-1]).write_bytes(file.read())
