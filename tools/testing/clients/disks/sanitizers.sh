#!/usr/bin/env bash
# Compiles the native addon with warnings as errors, and runs the tests of its users with AddressSanitizer and
# UndefinedBehaviorSanitizer. The addon of the clone stays as it is.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need gcc
compile=(sh "$project/common/base/native/compile.sh" "$work/addon.node" gcc)
"${compile[@]}" || wrong "the addon has warnings"
"${compile[@]}" -g -fsanitize=address,undefined -fno-sanitize-recover=all || wrong "the addon has warnings with sanitizers"
ok "the addon compiles without warnings"

cat > "$work/hook.cjs" << END
const { dlopen } = process;
process.dlopen = (module, file, ...rest) => {
  if (!file.includes('/common/base/native/')) return dlopen(module, file, ...rest);
  dlopen(module, '$work/addon.node', ...rest);
  require('node:fs').writeFileSync('$work/loaded', '');
};
END
# Node.js does not free its memory at exit, so a leak check would fail. With CI=true, a skipped test fails.
LD_PRELOAD=$(gcc -print-file-name=libasan.so) ASAN_OPTIONS=detect_leaks=0 NODE_OPTIONS="--require $work/hook.cjs" CI=true \
  run_tests "the tests of the addon's users" common/base/src/{system/addon,checksum,threads} common/protocol/src/transfer datanode/src/{store/disk,transfer/sending}
[ -e "$work/loaded" ] || wrong "the tests have not loaded the addon with sanitizers"
