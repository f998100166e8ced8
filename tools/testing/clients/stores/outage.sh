#!/usr/bin/env bash
# PostgreSQL is away for a while, and then comes back in an older state, as docs/operate/stores.md describes it.
# A real Prometheus has the project's alerts.
STORE=postgres
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need prometheus pg_dump psql
up() { rm -f "$work/up.json"; UP_OPTIONS=--no-flight start_cluster 1 rfs.store.buffer-bytes=64k; }
database=${RFS_STORE%\?*}
checkpointed() { curl -sf "$WEB/metrics" | grep '^rfs_store_checkpoint_lag 0$' > /dev/null; }

up
echo old | "$rfs" fs -put - /old
wait_for checkpointed
pg_dump --clean --table=test "$database" > "$work/backup.sql"
PYTHONPATH=$clients/monitoring PYTHONDONTWRITEBYTECODE=1 python3 "$here/outage.py" "$project" "$work" "$DESCRIPTION" "$rfs"
before=$("$rfs" fs -ls -R /)
stop_cluster

psql --quiet "$database" < "$work/backup.sql" > /dev/null
up
same "$("$rfs" fs -ls -R /)" "$before" "the journal brings a store from a backup up to date"
stop_cluster

psql --quiet "$database" < "$work/backup.sql" > /dev/null
rm -r "$CLUSTER/namenode1/name/journal"
"$rfs" restore --conf "$CLUSTER/namenode1/conf" --in-place > /dev/null
up
same "$("$rfs" fs -ls -C /; "$rfs" fs -cat /old)" $'/old\nold' "without a journal, the cluster goes on from the backup"
