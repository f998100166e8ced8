#!/usr/bin/env bash
# crash_images.sh [IMAGES [JOINS [SEED]]]: records the writes and syncs of a namenode under load, and starts namenodes
# on what power loss at random points may leave of its directory. Repeats this with planted bugs, which must be found. Also
# kills a namenode, or cuts its power, while it fetches the state of another one. And it cuts the power of a datanode
# after Puts over S3, and while it replays its write-ahead log.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need gcc
gcc -std=c23 -shared -fPIC -O1 -o "$work/record_disk.so" "$here/record_disk.c" -ldl
# The images are thousands of short-lived files, so they are created in memory if there is enough.
[ ! -w /dev/shm ] || images=$(mktemp -d /dev/shm/rfs-images-XXXXXX)
cleanup() { [ -n "${failed:-}" ] && echo "kept ${images:-$work}, $work" >&2 || rm -rf "${images:-}"; }
run() { node "$@" || { failed=1; exit 1; }; }
program=$project/tools/testing/dist/crash-images/main.js
run "$program" power-loss "$work/record_disk.so" "$work" "${images:-$work}" "${1:-200}" "${3:-1}"
run "$program" puts "$work/record_disk.so" "$work" "${images:-$work}" 10 "${3:-1}"
run "$program" joins "$work/record_disk.so" "$work" "${2:-10}" "${3:-1}"
