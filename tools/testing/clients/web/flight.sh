#!/usr/bin/env bash
# Arrow Flight: pyarrow reads tables from three datanodes, gets what it reads directly, and writes files.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
python=$("$clients/venv.sh" web hdfs==2.7.3 requests==2.34.2 fsspec==2027.1.0 pyarrow==27.0.0 duckdb==2.0.1)
start_cluster 3 rfs.flight.workers=6 hadoop.user.group.static.mapping.overrides="root=supergroup;eve=eve"
PYTHONDONTWRITEBYTECODE=1 "$python" "$here/flight.py" "$DESCRIPTION" "$work"
"$python" "$here/flight_types.py" "$DESCRIPTION"
