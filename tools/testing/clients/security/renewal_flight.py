"""renewal_flight.py PORT CA TOKEN: pyarrow writes and reads on new connections, until ./stop exists."""
import itertools
import sys
import time
from pathlib import Path

import pyarrow as pa
from pyarrow import flight

port, ca, token = sys.argv[1:]
alice = flight.FlightCallOptions(timeout=60, headers=[(b"authorization", f"Bearer {token}".encode())])
table = pa.table({"n": range(100)})
for number in itertools.takewhile(lambda _: not Path("stop").exists(), itertools.count()):
    with flight.connect(f"grpc+tls://localhost:{port}", tls_root_certs=Path(ca).read_bytes()) as client:
        path = flight.FlightDescriptor.for_path(f"/user/alice/{number}.parquet")
        writer, _ = client.do_put(path, table.schema, alice)
        writer.write_table(table)
        writer.close()
        assert client.do_get(client.get_flight_info(path, alice).endpoints[0].ticket, alice).read_all().equals(table)
    time.sleep(3)
