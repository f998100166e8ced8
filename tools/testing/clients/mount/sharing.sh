#!/usr/bin/env bash
# sharing.sh [SEED [STEPS]]: two mounts, two users, the TypeScript client and S3 work on the same files, against a model
# (tools/testing/src/sharing). Calls are aborted and mounts killed, while spools and quotas are full or safe mode is on.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/../s3/s3_lib.sh"
source "$here/mount_lib.sh"
need curl
seed=${1:-1}
start_s3 1 dfs.replication=1 dfs.blocksize=65536 dfs.namenode.fs-limits.min-block-size=0 dfs.heartbeat.interval=1 fs.permissions.umask-mode=000
"$rfs" fs -mkdir /shared; "$rfs" fs -chmod 777 /shared
mounts=("$work/a" "$work/b")
node "$project/tools/testing/dist/sharing/main.js" "$seed" "${2:-3000}" "$work" "$project/client/dist/bundle/index.js" > steps 2> errors ||
  { tail -n 20 steps >&2; head -c 2000 errors >&2; wrong "seed $seed; all steps are in $work/steps"; }
tail -n 1 steps
ok "seed $seed: every success was visible, and every file and read was a version that somebody wrote"
no_bugs
