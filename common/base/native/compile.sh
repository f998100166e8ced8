#!/bin/sh
# compile.sh: compiles the addon for this machine, unless it is up to date. A failure is only reported, because rfs also works
#   without the addon (docs/reference/native-addon.md).
# compile.sh OUTPUT COMPILER [OPTION...]: compiles it to the absolute path OUTPUT. A warning is a failure.
set -u
cd "$(dirname "$0")" || exit

compile() {
  output=$1; shift
  headers=$(node -p 'path.resolve(process.execPath, "../../include/node")')
  "$@" -std=gnu23 -O2 -Wall -Wextra -shared -fPIC -fvisibility=hidden -I"$headers" ./*.c -o "$output"
}
is_up_to_date() {
  [ -e "$binary" ] && [ -z "$(find . -name '*.[ch]' -newer "$binary")" ] && node -e "require('./$binary')" 2> /dev/null
}

[ $# = 0 ] || { compile "$@" -Werror; exit; }
[ "$(uname -s)" = Linux ] || exit 0
command -v cc > /dev/null || { echo "there is no C compiler, so the native addon is not compiled"; exit 0; }
binary=rfs-linux-$(node -p process.arch).node
! is_up_to_date || exit 0
rm -f "$binary"
compile "$binary" cc || echo "the native addon could not be compiled, so datanodes will be slower"
