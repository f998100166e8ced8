#!/usr/bin/env bash
# A tiering rule converts files in a child process of the leader. The child is killed, and then the leader.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need pgrep
UP_OPTIONS="--namenodes 3 --no-flight"
start_cluster 3 dfs.blocksize=2097152 rfs.tiering.interval=1s rfs.tiering.bandwidth=4000000
cd "$work"
XOR='XOR-2-1-1024k'

leader() { python3 -c "import json, sys
print(*[n['pid'] for n in json.load(open(sys.argv[1]))['namenodes'] if n['state'] == 'active'])" "$CLUSTER/cluster.json"; }
copies() { "$rfs" fs -ls /system/conversions 2> /dev/null | grep -c '^-rw-------' || true; }
copies_exceed() { [ "$(copies)" -gt "$1" ]; }
is_converted() { "$rfs" fs -ls -e "$1" | grep $XOR > /dev/null; }
has_ended() { ! grep -qs data-process "/proc/$1/cmdline"; }
written_by() { awk '$1 == "wchar:" { print $2 }' "/proc/$1/io"; }
# begin_conversion PATH: returns while the file is being copied, with the ids of both processes in `parent` and `child`
begin_conversion() {
  local before
  before=$(copies)
  "$rfs" fs -put local "$1"
  wait_for copies_exceed "$before"
  parent=$(leader)
  child=$(pgrep -P "$parent" -f data-process) || wrong "the leader has no data process"
}

random_bytes 10 > local
"$rfs" ec -enablePolicy -policy $XOR > /dev/null 2>&1
"$rfs" fs -mkdir /data
"$rfs" storagepolicies -setRule -path /data -after 1s -ecPolicy $XOR > /dev/null

begin_conversion /data/a
kill -KILL "$child"
# Linux adds the bytes of a child that has ended to those of its parent.
wait_for test ! -e "/proc/$child"
written=$(written_by "$parent")
wait_for is_converted /data/a
ok "a new data process converts the file after the first one was killed"
written=$(($(written_by "$parent") - written))
[ $written -lt 5000000 ] || wrong "the leader has written $written bytes"
ok "the leader writes no file bytes"

begin_conversion /data/b
kill -KILL "$parent"
wait_for has_ended "$child"
wait_for is_converted /data/b
ok "the data process ends with its leader, and the next leader converts the file"

child=$(pgrep -P "$(leader)" -f data-process)
wait_for has_ended "$child"
ok "an idle data process ends"
for name in a b; do same "$(fs -cat /data/$name | digest)" "$(digest < local)" "Hadoop reads the bytes of /data/$name"; done
