#!/usr/bin/env bash
# The namespace as a table: pyarrow and DuckDB read exports of a standby while files come, move and go.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
python=$("$clients/venv.sh" web hdfs==2.7.3 requests==2.34.2 fsspec==2027.1.0 pyarrow==27.0.0 duckdb==2.0.1)
UP_OPTIONS="--namenodes 3"
start_cluster 2 hadoop.user.group.static.mapping.overrides="root=supergroup;eve=eve"
"$python" "$here/meta.py" "$DESCRIPTION" "$work"
"$rfs" meta export /odd -o "$work/odd.csv"
"$rfs" meta export / -o "$work/all.arrow"
"$rfs" meta export / -o "$work/all.parquet"
"$rfs" meta export /odd --format parquet > "$work/odd.parquet"
"$python" "$here/meta_files.py" "$work"
