#!/usr/bin/env bash
# Programs learn of safe mode, a full quota and a full spool. An upload that fails after the last close is kept, logged and counted.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/mount_lib.sh"
need getfattr
python=$("$clients/venv.sh" writers pandas openpyxl h5py)
start_cluster 1 dfs.replication=1 dfs.blocksize=1m
"$rfs" fs -mkdir /data
start_mount a /data --spool-size 8m
a=$work/a
echo old > "$a/report"
rewrite() { sh -c "echo new > $a/report"; }
append() { sh -c "echo more >> $a/report"; }

"$rfs" dfsadmin -safemode enter > /dev/null
for each in rewrite append; do fails_with "Read-only" "safe mode fails a shell's $each" $each; done
"$rfs" dfsadmin -safemode leave > /dev/null

"$rfs" dfsadmin -setQuota 2 /data
fails_with "quota" "a full name quota fails a shell's rewrite" rewrite
"$rfs" dfsadmin -clrQuota /data
"$rfs" dfsadmin -setSpaceQuota 4 /data
for each in rewrite append; do fails_with "quota" "a full space quota fails a shell's $each" $each; done

"$rfs" dfsadmin -setSpaceQuota 3m /data
"$python" "$here/failures.py" exceed_quota "$a/report"
"$rfs" dfsadmin -clrSpaceQuota /data
same "$("$rfs" fs -cat /data/report)" old "the failed rewrites have left the old content"

"$python" "$here/failures.py" map_arrays "$a"

"$python" "$here/failures.py" outlive_descriptor "$a/report" "$rfs" dfsadmin -safemode enter
wait_for grep -s "not published.*are kept in $work/spool/kept-" "$work/a.log" > /dev/null
failed=$(getfattr --absolute-names --only-values -n user.rfs.failed-uploads "$a")
same "$(cat "$work"/spool/kept-*) $failed $("$rfs" fs -cat /data/report)" "OLD 1 old" \
  "a failed upload of a mapping is kept, logged and counted"
no_bugs
