#!/bin/sh
# Part of npm run build: compiles the C files of this directory to the addon for this machine. Without a C compiler or
# the headers of Node.js, rfs works the same, but needs more CPU time.
set -u
cd "$(dirname "$0")" || exit
[ "$(uname -s)" = Linux ] || exit 0
binary=rfs-linux-$(node -p process.arch).node
[ ! -e "$binary" ] || [ -n "$(find . -name '*.[ch]' -newer "$binary")" ] || exit 0
rm -f "$binary"
command -v cc > /dev/null || { echo "there is no C compiler, so datanodes will be slower"; exit 0; }
headers=$(node -p 'path.resolve(process.execPath, "../../include/node")')
cc -O2 -Wall -Wextra -shared -fPIC -fvisibility=hidden -I"$headers" ./*.c -o "$binary" ||
  echo "the addon could not be compiled, so datanodes will be slower"
