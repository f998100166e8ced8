"""flight.py DESCRIPTION TOKEN: pyarrow uses Flight over TLS as alice, with a delegation token or a JWT."""
import json
import sys

import pyarrow as pa
from pyarrow import flight

cluster, token = json.loads(sys.argv[1]), sys.argv[2]
ca = open(cluster["tls"]["ca"], "rb").read()
client = flight.connect(cluster["namenodes"][0]["flight"], tls_root_certs=ca)


def calling(*headers):
    return flight.FlightCallOptions(timeout=60, headers=list(headers))


def refused(error, options, path="/user/alice/table.parquet"):
    try:
        client.get_flight_info(flight.FlightDescriptor.for_path(path), options)
    except error:
        return
    raise AssertionError(f"{path} was not refused")


alice = calling(client.authenticate_basic_token(b"", token.encode()))
table = pa.table({"n": range(100_000)})
path = flight.FlightDescriptor.for_path("/user/alice/table.parquet")
writer, _ = client.do_put(path, table.schema, alice)
writer.write_table(table)
writer.close()

parts = []
for endpoint in client.get_flight_info(path, alice).endpoints:
    assert endpoint.locations[0].uri.startswith(b"grpc+tls://"), endpoint
    parts.append(flight.connect(endpoint.locations[0], tls_root_certs=ca).do_get(endpoint.ticket, alice).read_all())
assert pa.concat_tables(parts).equals(table)
files = client.get_flight_info(flight.FlightDescriptor.for_path("/.reserved/tables/files/user/alice"), alice)
assert set(client.do_get(files.endpoints[0].ticket, alice).read_all()["owner"].to_pylist()) == {"alice"}
print("ok pyarrow writes at the namenode and reads at the datanodes, over TLS")

bearer = (b"authorization", f"Bearer {token}".encode())
refused(flight.FlightUnauthenticatedError, calling((b"user.name", b"alice"), (b"delegation", token.encode())))
refused(flight.FlightUnauthenticatedError, calling((b"authorization", b"Bearer YWxpY2U=")))
refused(flight.FlightUnauthorizedError, calling(bearer, (b"doas", b"root")))
try:
    writer, _ = client.do_put(flight.FlightDescriptor.for_path("/t.parquet"), table.schema, calling(bearer, (b"user.name", b"root")))
    writer.close()
    raise AssertionError("alice has written to /")
except flight.FlightUnauthorizedError as error:
    assert "user=alice" in str(error), error
print("ok Flight refuses names without proof")
