#!/usr/bin/env bash
# WebHDFS from Python: the packages hdfs and fsspec, pyarrow and DuckDB on top of fsspec, and plain requests.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
python=$("$clients/venv.sh" web hdfs==2.7.3 requests==2.34.2 fsspec==2027.1.0 pyarrow==27.0.0 duckdb==2.0.1)
start_cluster 3 dfs.blocksize=67108864 hadoop.user.group.static.mapping.overrides="root=supergroup;eve=eve"
random_bytes 300 > "$work/big"
"$python" "$here/python.py" "${WEB#http://}" "$work/big"
