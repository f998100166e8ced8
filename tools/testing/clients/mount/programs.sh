#!/usr/bin/env bash
# Everyday programs on a mount. A second mount stands for another machine.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/mount_lib.sh"
need rsync setfattr
python=$("$clients/venv.sh" pandas pandas pyarrow)
start_cluster 1 dfs.replication=1 dfs.blocksize=4m dfs.heartbeat.interval=1 rfs.namenode.symlinks.enabled=true
"$rfs" fs -mkdir /data
start_mount a /data
# It keeps everything for an hour, so only the change feed can tell it.
start_mount b /data --cache-seconds 3600 --cache-names
a=$work/a b=$work/b

tree=$work/tree
mkdir -p "$tree/sub/empty" "$tree/many"
random_bytes 10 > "$tree/large"
echo text > "$tree/sub/ä b"; echo locked > "$tree/read-only"; : > "$tree/nothing"
echo head > "$tree/sparse"; truncate -s 3M "$tree/sparse"; echo tail >> "$tree/sparse"
(cd "$tree/many" && touch $(seq 1 120))
ln -s sub "$tree/link"
chmod 444 "$tree/read-only"; chmod 750 "$tree/sub"; chown daemon:bin "$tree/large"
find "$tree" -exec touch -h -d '2020-02-03 04:05:06' {} +
summary() {
  (cd "$1" && find . \( -type l -printf '%p %l\n' -o -printf '%p %M %u %g %T@\n' \) | sort && find . -type f | sort | xargs -d '\n' cat | digest)
}
cp -a "$tree" "$a/cp"
same "$(summary "$b/cp")" "$(summary "$tree")" "cp -a: bytes, modes, owners, times and links"
mkdir "$a/tar"; tar c -C "$tree" . | tar x -C "$a/tar"
same "$(summary "$b/tar")" "$(summary "$tree")" "tar x"
rsync -a "$tree/" "$a/rsync/"
echo more >> "$tree/large"; rm "$tree/nothing"; touch -d 2021-01-01 "$tree" "$tree/large"
rsync -a --delete "$tree/" "$a/rsync/"
same "$(summary "$a/rsync")" "$(summary "$tree")" "rsync, twice"
same "$("$rfs" fs -cat /data/rsync/large | digest)" "$(digest < "$tree/large")" "the same bytes over hdfs://"
rm -r "$a/tar"; same "$(ls "$b" | xargs)" "cp rsync" "rm -r"

echo 1 > "$a/log"; echo 2 >> "$b/log"; { /bin/echo 3; /bin/echo 4; } >> "$a/log"
same "$(xargs < "$b/log")" "1 2 3 4" ">> from two machines in turn"
truncate -s 4 "$a/log"; same "$(xargs < "$b/log")" "1 2" "truncate"
echo new > "$a/log"; same "$(cat "$b/log")" new "> replaces the content"
fails_with "not permitted" "no hard links" ln "$a/log" "$a/hard"
fails_with "Invalid argument" "no colon in a name" touch "$a/x:y"

tail -s 0.1 -f "$b/log" > "$work/tail" &
tail=$!
exec {log}> >(exec cat >> "$a/log")
writer=$!
has() { [ "$(xargs < "$work/tail")" = "$1" ]; }
echo first >&$log; wait_for has "new first"
fails_with "busy" "a file has one writer" bash -c "echo x >> $b/log"
echo second >&$log; wait_for has "new first second"
exec {log}>&-; wait $writer; kill $tail
ok "tail -f of a file that another machine writes"

shows() { [ "$(stat -c "$1" "$2" 2> /dev/null)" = "$3" ]; }
stat "$b/log" "$b/cp/sub/empty" > /dev/null
"$rfs" fs -chmod 600 /data/log; wait_for shows %a "$b/log" 600
"$rfs" fs -mv /data/cp/sub /data/moved; wait_for shows %a "$b/cp/sub/empty" ""
ok "the change feed invalidates attributes and names"

setfattr -n user.origin -v lab "$a/log"
same "$(getfattr --absolute-names -d "$b/log" | sed -n 2p)" 'user.origin="lab"' "extended attributes"
"$rfs" dfsadmin -allowSnapshot /data > /dev/null; "$rfs" fs -createSnapshot /data monday > /dev/null
echo lost > "$a/log"; cp "$a/.snapshot/monday/log" "$a/log"
same "$(ls "$a/.snapshot") $(xargs < "$a/log")" "monday new first second" "a file comes back from .snapshot"
fails_with "Read-only" "a snapshot cannot be changed" touch "$a/.snapshot/monday/log"

# Events have paths, so a mount whose directory has been renamed gets none.
mkdir "$a/mounted"; start_mount deaf /data/mounted --cache-seconds 3600; mv "$a/mounted" "$a/names"
"$python" "$here/names.py" "$work/deaf" "$a/names"
fusermount3 -u "$work/deaf"; wait "${mount_pids[2]}"

"$rfs" dfsadmin -setSpaceQuota 1g /data
same "$(df -B1M --output=size "$a" | xargs)" "1M-blocks 1024" "df shows the quota"
mkdir "$a/small"; "$rfs" dfsadmin -setSpaceQuota 1k /data/small
"$python" "$here/programs.py" "$a" "$b"
"$python" "$here/locks.py" "$a" "$b"
no_bugs

kill -TERM "${mount_pids[0]}"; wait "${mount_pids[0]}"
fusermount3 -u "$b"; wait "${mount_pids[1]}"
same "$(find "$a" "$b" -mindepth 1)" "" "SIGTERM and fusermount3 -u end a mount"
