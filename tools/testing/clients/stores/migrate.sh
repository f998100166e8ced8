#!/usr/bin/env bash
# migrate.sh postgres|tikv: a cluster moves from LMDB to a remote store and back, as docs/operate/stores.md
# describes it.
STORE=$1
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
url=$RFS_STORE
unset RFS_STORE
namenode() { "$rfs" namenode --conf "$CLUSTER/namenode1/conf" "$@"; }
up() { rm -f "$work/up.json"; UP_OPTIONS="--no-flight $*" start_cluster 1; }
tree() { "$rfs" fs -ls -R / /data/.snapshot; "$rfs" fs -count -q /data; }
# stops NAME PATTERN ARGUMENT...: the namenode ends, and says why
stops() { refused "$1 is refused" "$2" timeout 100 "$rfs" namenode --conf "$CLUSTER/namenode1/conf" "${@:3}"; }

up
mkdir "$work/data"
for number in $(seq 20); do echo "$number" > "$work/data/$number"; done
"$rfs" fs -put "$work/data" /
"$rfs" dfsadmin -setQuota 100 /data
"$rfs" dfsadmin -allowSnapshot /data > /dev/null
"$rfs" fs -createSnapshot /data first > /dev/null
"$rfs" fs -rm /data/7 > /dev/null
before=$(tree)
stop_cluster

namenode --migrate-store "$url" > "$work/moved"
stops "a second migration into the same store" 'already holds cluster' --migrate-store "$url"
rm -r "$CLUSTER/namenode1/name/store"
up --store "$url"
same "$(tree)" "$before" "the remote store has the files, the quota and the snapshot"
same "$("$rfs" fs -cat /data/.snapshot/first/7)" 7 "a file that only the snapshot has is read"
"$rfs" fs -put "$work/data/1" /later
same "$("$rfs" meta query 'select count(*) from files' --csv | tail -n 1)" 20 "an export reads the remote store"
"$rfs" fsck / | grep 'is HEALTHY' > /dev/null || wrong "fsck"
"$rfs" doctor > "$work/doctor" || true
grep "The store $STORE://.* changes behind" "$work/doctor" > /dev/null || wrong "rfs doctor: $(cat "$work/doctor")"
for page in conf metrics api/v1/overview; do curl -sf "$WEB/$page?user.name=$(id -un)"; done > "$work/pages"
grep '^rfs_store_available 1' "$work/pages" > /dev/null || wrong "the metrics of the store are missing"
! grep -r open-sesame "$work"/{moved,said,doctor,pages,up.json} "$CLUSTER" || wrong "the password is shown"
ok "fsck, doctor and the metrics know the store, and nothing shows its password"
before=$(tree)
stop_cluster

stops "a new name directory with a used store" 'not in the log of this namenode' --store "$url" --name-dir "$work/other"
stops "a start without the store" 'rfs.store is not set'
namenode --store "$url" --migrate-store local > /dev/null
up
same "$(tree)" "$before" "back in LMDB, the namespace has the later changes"
