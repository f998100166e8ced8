#!/usr/bin/env bash
# Programs write and read on a mount while the leader and a datanode are killed. Then erasure-coded files.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/mount_lib.sh"
UP_OPTIONS="--namenodes 3"
start_cluster 3 dfs.blocksize=4m
start_mount a /
start_mount b / --cache-seconds 3600 --cache-names
a=$work/a b=$work/b

random_bytes 24 > "$work/data"
cp "$work/data" "$a/old"; echo one > "$a/log"
exec {reading}< "$b/old"
head -c 1M <&$reading > "$work/read"
# It writes the first half, and the second one when the file "go" exists.
{ head -c 12M "$work/data"; wait_for test -e "$work/go"; tail -c 12M "$work/data"; } | dd of="$a/new" bs=1M conv=fsync status=none &
writer=$!
(n=0; until [ -e "$work/stop" ]; do
  n=$((n + 1)); echo $n > "$a/part"; mv "$a/part" "$a/file-$n"; [ "$(cat "$b/file-$n")" = $n ]
done) &
busy=$!
wait_for test -e "$b/file-3"
kill -9 "$(describe "next(n['pid'] for n in d['namenodes'] if n['state'] == 'active')")" "$(describe "d['datanodes'][0]['pid']")"
count=$(ls "$a" | wc -l)
echo two >> "$a/log"
touch "$work/go"
wait $writer || wrong "the large write: $(cat "$work/a.log")"
wait_for test -e "$b/file-$((count + 5))"
touch "$work/stop"
wait $busy || wrong "small files: $(cat "$work/a.log" "$work/b.log")"
ok "no call fails, and the other machine sees each new file at once"
same "$(digest < "$b/new")" "$(digest < "$work/data")" "a write goes on"
same "$(xargs < "$b/log")" "one two" "an append needs no datanode in place of the dead one"
cat <&$reading >> "$work/read"
same "$(digest < "$work/read")" "$(digest < "$work/data")" "a read goes on"
stat "$b/file-1" > /dev/null; rm "$a/file-1"; wait_for test ! -e "$b/file-1"
ok "the change feed goes on"

three_live() { [ "$("$rfs" dfsadmin -report -live | grep -c '^Name:')" = 3 ]; }
wait_for three_live
mkdir "$a/coded"
"$rfs" ec -enablePolicy -policy XOR-2-1-1024k > /dev/null; "$rfs" ec -setPolicy -path /coded -policy XOR-2-1-1024k > /dev/null
echo old > "$a/coded/file"; cp "$work/data" "$a/coded/file"; echo end >> "$a/coded/file"
same "$(digest < "$b/coded/file")" "$({ cat "$work/data"; echo end; } | digest)" "an erasure-coded file is replaced and appended to"
"$rfs" fs -mv /coded/file /moved; printf new | dd of="$a/moved" conv=notrunc status=none
same "$(head -c 3 "$b/moved") $("$rfs" ec -getPolicy -path /moved)" "new XOR-2-1-1024k" "it is changed, and keeps its policy in another directory"
no_bugs
