#!/usr/bin/env bash
# Files are converted to RS-3-2 and back while Hadoop's client reads them and the leader is killed. Then a rule and
# the satisfier move them between the storage types.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
UP_OPTIONS="--namenodes 3 --archive --no-flight"
start_cluster 5 dfs.blocksize=1048576 dfs.heartbeat.interval=1 dfs.namenode.redundancy.interval.seconds=1
cd "$work"
RS='RS-3-2-1024k'

mkdir local
for bytes in 0 1 1048576 3145729 5000000 7000000 9000001 12000000; do head -c $bytes /dev/urandom > "local/f$bytes"; done
put_files() {
  "$rfs" fs -put local /data
  "$rfs" fs -setfattr -n user.kept -v yes /data/f5000000
}
put_files
"$rfs" ec -enablePolicy -policy $RS > /dev/null 2>&1
# Everything of the files but their layout.
facts() {
  # This namenode may be the one that was killed, and still be starting.
  curl -sSf --retry 60 --retry-delay 1 --retry-all-errors "$WEB/webhdfs/v1/data?op=LISTSTATUS&user.name=$(id -un)" | python3 -c "import json, sys
for f in json.load(sys.stdin)['FileStatuses']['FileStatus']:
  print([f[k] for k in 'pathSuffix fileId length modificationTime owner permission'.split()])"
  "$rfs" fs -getfattr -d /data/f5000000
  "$rfs" fs -cat '/data/*' | digest
}
before=$(facts)
replicas() { find "$CLUSTER"/datanode*/"${1:-}" -path '*/finalized/*' -name 'blk_*' ! -name '*.meta' | wc -l; }
replicas_are() { [ "$(replicas "${2:-}")" = "$1" ]; }

# convert_under_readers NAME OPTION...: the conversion and what goes wrong meanwhile (the function `meanwhile`)
convert_under_readers() {
  rm -f converted
  hadoop "$here/Readers.java" /data local converted > readers.out 2> readers.log &
  local readers=$!
  wait_for grep -q opened readers.out
  "$rfs" ec -convert -path /data "${@:2}" > convert.out &
  local conversion=$!
  meanwhile
  wait $conversion || wrong "$1: $(cat convert.out)"
  touch converted
  wait $readers || { tail -n 20 readers.log >&2; wrong "$1: a reader has failed"; }
  same "$(facts)" "$before" "$1: no reader gets wrong bytes, and ids, times, attributes and bytes stay"
}

meanwhile() {
  wait_for replicas_exceed 117
  kill -KILL "$(describe "[n['pid'] for n in d['namenodes'] if n['state'] == 'active'][0]")"
}
replicas_exceed() { [ "$(replicas)" -gt "$1" ]; }
wait_for replicas_are 117
convert_under_readers "to $RS, while the leader is killed" -policy $RS
same "$(fs -ls -e /data | grep -c $RS)" 8 "Hadoop sees the policy of each file"
# The leader does this after rfs.conversion.grace.
"$rfs" fs -rm -r -skipTrash /system/conversions > /dev/null
wait_for replicas_are 71
ok "only the units of the groups are left"

meanwhile() { :; }
convert_under_readers "back to replicas" -replicate
"$rfs" fs -rm -r -skipTrash /system/conversions > /dev/null
wait_for replicas_are 117

# A rule does not stripe a file that was converted before, so it gets new ones.
"$rfs" fs -rm -r -skipTrash /data > /dev/null
put_files
before=$(facts)
"$rfs" storagepolicies -setRule -path /data -after 1s -policy COLD -ecPolicy $RS > /dev/null
wait_for replicas_are 71 archive
all_converted() { [ "$("$rfs" fs -ls -e /data | grep -c $RS)" = 8 ]; }
wait_for all_converted
same "$(facts)" "$before" "a rule converts the files, onto the ARCHIVE disks"
"$rfs" storagepolicies -unsetRule -path /data > /dev/null
"$rfs" fs -rm -r -skipTrash /system/conversions > /dev/null
for file in $("$rfs" fs -ls -C /data); do curl -sSf -X POST "$WEB/webhdfs/v1$file?op=UNSETSTORAGEPOLICY&user.name=$(id -un)"; done
hadoop org.apache.hadoop.hdfs.tools.StoragePolicyAdmin -satisfyStoragePolicy -path /data > /dev/null
wait_for replicas_are 0 archive
same "$(replicas) $(facts)" "71 $before" "Hadoop's -satisfyStoragePolicy brings the internal blocks back to DISK"
"$rfs" fsck / > fsck.out || wrong "fsck: $(cat fsck.out)"
ok "fsck finds the filesystem healthy"
