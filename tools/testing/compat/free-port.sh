#!/bin/bash
# free-port.sh: prints a free port of 127.0.0.1. The next port is free too, for the members of a namenode's group.
# All callers share one counter, and the range is below those of `rfs up` and the kernel. So nothing
# takes the ports before the daemon listens, or while it is down.
set -euo pipefail
first=10300; count=9700
cache=${RFS_COMPAT_CACHE:-$HOME/.cache/rfs-compat}
mkdir -p "$cache"
exec 9<> "$cache/last-port"
flock 9
read -r port <&9 || port=$((first + RANDOM * 2))
is_listening() { (: < "/dev/tcp/127.0.0.1/$1") 2> /dev/null; }
while port=$((first + (port - first + 2) % count)); is_listening $port || is_listening $((port + 1)); do :; done
echo $port | tee "$cache/last-port"
