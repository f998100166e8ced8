#!/usr/bin/env bash
# While the namenode is frozen, a fatal signal ends a program that waits in a mount, and a handled one does not fail its call.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/mount_lib.sh"
start_cluster 1 dfs.replication=1
start_mount a /
echo text > "$work/a/file"
namenode=$(describe "d['namenodes'][0]['pid']")
is_waiting() { grep -qE 'request_wait_answer|fuse_' "/proc/$1/wchan"; }
has_exited() { ! kill -0 "$1" 2> /dev/null; }

kill -STOP "$namenode"
python3 -c 'import os, signal, sys
signal.signal(signal.SIGUSR1, lambda *_: None)
print(os.stat(sys.argv[1]).st_size)' "$work/a/file" > "$work/size" &
handling=$!
wait_for is_waiting $handling
kill -USR1 $handling
stat "$work/a/other" &
killed=$!
wait_for is_waiting $killed
kill -TERM $killed
WAIT_S=20 wait_for has_exited $killed
ok "a fatal signal ends a waiting program"

kill -CONT "$namenode"
wait $handling
same "$(cat "$work/size")" 5 "a handled signal does not fail the call"
no_bugs
