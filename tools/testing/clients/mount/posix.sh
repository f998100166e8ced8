#!/usr/bin/env bash
# pjdfstest on a mount. All its tests must pass, except those in posix.txt, and those must fail.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/mount_lib.sh"
cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/pjdfstest
[ -x "$cache/bin/pjdfstest" ] || { need cargo; cargo install --quiet --locked --root "$cache" pjdfstest@0.2.2; }
start_cluster 1 dfs.replication=1 dfs.heartbeat.interval=1 rfs.namenode.symlinks.enabled=true
start_mount a / --allow-other
cd "$work/a"
# Its exit code says that tests have failed.
RUST_BACKTRACE=0 "$cache/bin/pjdfstest" -c "$here/pjdfstest.toml" -p "$work/a" > "$work/results" 2>&1 || true
summary=$(grep '^Summary' "$work/results") || wrong "pjdfstest: $(tail "$work/results")"
sed 's/ *#.*//; /^$/d' "$here/posix.txt" > "$work/patterns"
named() { awk -v result="$1" '$2 == result {print $1}' "$work/results"; }
same "$(named FAILED | grep -vEf "$work/patterns" | xargs)" "" "pjdfstest: $summary"
same "$(named ok | grep -Ef "$work/patterns" | xargs)" "" "posix.txt names only tests that fail"
no_bugs
