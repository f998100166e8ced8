#!/bin/bash
# Builds the stand-in for TiKV into the cache directory, and prints its path. Needs Go. Takes two minutes the first time.
set -euo pipefail
cd "$(dirname "$0")"
cache=${RFS_COMPAT_CACHE:-$HOME/.cache/rfs-compat}
program=$cache/tikv-standin-$(cat main.go go.mod | sha256sum | cut -c1-16)
mkdir -p "$cache"
exec 9> "$cache/tikv-standin.lock"
flock 9
[ -x "$program" ] || CGO_ENABLED=0 go build -buildvcs=false -o "$program" . >&2
echo "$program"
