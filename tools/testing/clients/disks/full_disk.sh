#!/usr/bin/env bash
# Appends and truncates while the only datanode's disk is full. They may fail, but the old bytes stay readable, also after a
# restart on the full disk. DISK_FS=xfs or ext4 chooses the file system. Needs root.
[ -n "${OWN_MOUNTS:-}" ] || OWN_MOUNTS=true exec unshare --mount bash "$0" "$@"
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
disk=$work/cluster/datanode1
mount_loop_disk "$disk" 2G
start_cluster 1 dfs.replication=1 dfs.heartbeat.interval=200ms dfs.datanode.directoryscan.interval=1s dfs.client.retry.window.base=50
random_bytes 1 > "$work/data"
for file in /appended /truncated; do "$rfs" fs -put "$work/data" $file; done
has_catalog() { [ -n "$(find "$disk" -name rfs-digests)" ]; }
wait_for has_catalog

# pad DIRECTORY COUNT: adds short names until the entries no longer fit into an XFS inode, and removes COUNT of them again
pad() {
  local name=10 removed
  while [ "$(stat -c %s "$1")" -lt 4096 ]; do touch "$1/$((name++))"; done
  for ((removed = 0; removed < $2; removed++)); do rm -f "$1/$((--name))"; done
}
# On XFS, a data file can then move to rbw, but its meta file cannot follow, and the data file cannot move back.
pad "$(dirname "$(find "$disk" -name rfs-digests)")" 0
pad "$(find "$disk" -name rbw)" 4
sync -f "$disk"
for ((at = 0, step = 1 << 30; step >= 4096; )); do
  if fallocate -o $at -l $step "$disk/filler" 2> /dev/null; then at=$((at + step)); else step=$((step / 2)); fi
done
refused "the disk is full" "No space left" dd if=/dev/zero of="$disk/filler" bs=4k oflag=append conv=notrunc

# begins_with FILE BYTES: whether the file begins with that many bytes of the data
begins_with() { "$rfs" fs -cat "$1" > "$work/read" && cmp -n "$2" "$work/read" "$work/data"; }
are_readable() { begins_with /appended 1048576 && begins_with /truncated 700000; }
refused "an append fails" "appendToFile: " "$rfs" fs -appendToFile "$work/data" /appended
[ "${DISK_FS:-}" != xfs ] || same "$(find "$disk" -path "*/rbw/blk_*" | wc -l)" 1 "it leaves a data file without its meta file in rbw"
"$rfs" fs -truncate 700000 /truncated > /dev/null
WAIT_S=30 wait_for are_readable
ok "the old bytes are readable on the full disk"

kill -9 "$(describe "d['datanodes'][0]['pid']")"
WAIT_S=60 wait_for are_readable
ok "they are readable after a restart on the full disk"

rm "$disk/filler"
for file in /appended /truncated; do "$rfs" debug recoverLease -path $file -retries 10 > /dev/null; done
are_readable || wrong "the recovery has lost bytes"
same "$("$rfs" fs -stat %b /truncated)" 700000 "with free space, both files are recovered"
