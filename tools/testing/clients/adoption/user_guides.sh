#!/usr/bin/env bash
# Runs the examples of the guides for new users as they are written: common file tasks, Hive's directories, and Python.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
python=$("$clients/venv.sh" python-guide pyarrow==26.0.1 fsspec==2026.9.0 requests==2.34.2 'dask[dataframe]==2026.11.0')
guides=$project/docs/guides
UP_OPTIONS=--no-flight start_cluster 3
cd "$work"
echo a,b > report.csv

for page in data/common-tasks.md clients/hive-and-trino.md; do
  grep '^    rfs ' "$guides/$page" > commands || wrong "$page has no commands"
  PATH=$(dirname "$rfs"):$PATH bash -ex commands > said 2>&1 || wrong "$page: $(tail said)"
  ok "the commands of $page"
done
same "$("$rfs" fs -stat %r /data/report.csv) $("$rfs" fs -cat /data/restored.csv)" "2 a,b" "the replication has changed, and the file is restored"

"$rfs" fs -mkdir -p /user/ann
"$rfs" fs -chown ann /user/ann
address=${WEB#http://}
awk '/^```/ { on = $0 == "```python"; next } on' "$guides/clients/python.md" |
  sed "s/namenode:9870/$address/; s/\"namenode\", port=9870/\"${address%:*}\", port=${address##*:}/" > examples.py
"$python" examples.py 2> said || wrong "clients/python.md: $(tail -n 20 said)"
same "$("$rfs" fs -stat %u /user/ann/trips.parquet)" ann "the examples of clients/python.md"
