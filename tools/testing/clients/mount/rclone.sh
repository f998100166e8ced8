#!/usr/bin/env bash
# rclone keeps a directory in step with rfs over hdfs://, as in docs/use/shell.md#synchronize-directories-with-rclone.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need rclone
UP_OPTIONS="--namenodes 3"
start_cluster 1 dfs.replication=1 dfs.blocksize=4m
export RCLONE_CONFIG=$work/rclone.conf
# It knows only a namenode that does not lead.
rclone config create rfs hdfs namenode "$(describe "next(n['rpc'] for n in d['namenodes'] if n['state'] != 'active')")" username "$(id -un)" > /dev/null 2>&1

tree=$work/tree
mkdir -p "$tree/sub/empty"
random_bytes 10 > "$tree/large"
for name in $(seq 1 30) "ä b" "12:00"; do echo "$name" > "$tree/sub/$name"; done
rclone sync --create-empty-src-dirs "$tree" rfs:/backup
same "$("$rfs" fs -cat /backup/large | digest)" "$(digest < "$tree/large")" "rclone sync writes a tree"
same "$(rclone sync -v "$tree" rfs:/backup 2>&1 | grep -c Copied || true)" 0 "a second run copies nothing"

kill -9 "$(describe "next(n['pid'] for n in d['namenodes'] if n['state'] == 'active')")"
echo changed > "$tree/sub/1"; rm "$tree/sub/2"
rclone sync --backup-dir rfs:/replaced "$tree" rfs:/backup
rclone check -q --download "$tree" rfs:/backup
same "$("$rfs" fs -cat '/replaced/sub/*' | xargs)" "1 2" "changes and deletions, after the leader is killed"
rclone sync --create-empty-src-dirs rfs:/backup "$work/back"
diff -r "$tree" "$work/back"
same "$(stat -c %Y "$work/back/large")" "$(stat -c %Y "$tree/large")" "the tree comes back with its times"
