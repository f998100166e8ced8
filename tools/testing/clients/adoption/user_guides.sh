#!/usr/bin/env bash
# Runs the examples of the guides for new users as they are written: common file tasks and Python.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
python=$("$clients/venv.sh" python-guide pyarrow==27.0.0 fsspec==2027.1.0 requests==2.34.2 'dask[dataframe]==2027.1.0')
UP_OPTIONS=--no-flight start_cluster 3
cd "$work"
echo a,b > report.csv

page=use/shell.md
grep '^    rfs ' "$project/docs/$page" > commands || wrong "$page has no commands"
PATH=$(dirname "$rfs"):$PATH bash -ex commands > said 2>&1 || wrong "$page: $(tail said)"
ok "the commands of $page"
same "$("$rfs" fs -stat %r /data/report.csv) $("$rfs" fs -cat /data/restored.csv)" "2 a,b" "the replication has changed, and the file is restored"

"$rfs" fs -mkdir -p /user/ann
"$rfs" fs -chown ann /user/ann
address=${WEB#http://}
code_of docs/use/python.md python |
  sed "s/namenode:9870/$address/; s/\"namenode\", port=9870/\"${address%:*}\", port=${address##*:}/" > examples.py
"$python" examples.py 2> said || wrong "use/python.md: $(tail -n 20 said)"
same "$("$rfs" fs -stat %u /user/ann/trips.parquet)" ann "the examples of use/python.md"
