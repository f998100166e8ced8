"""Compares a table over Arrow Flight with JSON lines: python flight_table.py DESCRIPTION_OF_RFS_UP PATH DIRECTORY_OF_JSON"""
import json
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
import pyarrow as pa
import pyarrow.flight as flight


def read_parts(client, descriptor, options):
    """Reads all endpoints at the same time, each from its first location. Returns the table and the locations."""
    info = client.get_flight_info(descriptor, options)

    def part(endpoint):
        with flight.connect(endpoint.locations[0]) as datanode:
            return datanode.do_get(endpoint.ticket, options).read_all()

    with ThreadPoolExecutor() as pool:
        parts = list(pool.map(part, info.endpoints))
    return pa.concat_tables(parts), {endpoint.locations[0].uri.decode() for endpoint in info.endpoints}


if __name__ == "__main__":
    cluster, path, directory = json.loads(sys.argv[1]), sys.argv[2], Path(sys.argv[3])
    client = flight.connect(cluster["namenodes"][0]["flight"])
    table, locations = read_parts(client, flight.FlightDescriptor.for_path(*path[1:].split("/")), flight.FlightCallOptions(timeout=120))
    wanted = [json.loads(line) for file in directory.glob("part-*.json") for line in file.read_text().splitlines()]
    if table.sort_by("id").to_pylist() != sorted(wanted, key=lambda row: row["id"]):
        sys.exit(f"WRONG {path}: other rows than Spark reads")
    if len(locations) != sum(Path(f"/proc/{datanode['pid']}").exists() for datanode in cluster["datanodes"]):
        sys.exit(f"WRONG {path}: it was only read from {locations}")
    print(f"ok pyarrow.flight reads the same {len(table)} rows as Spark, from {len(locations)} datanodes at once")
