#!/usr/bin/env bash
# Installs and uses the package without a compiler, with the C and C++ libraries of RHEL 8: glibc 2.28, and those of GCC 8.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
conda=$(dirname "$(from_conda rhel-8 sysroot_linux-64=2.28 libstdcxx-ng=8 libgcc-ng=8)")
libraries=$conda/x86_64-conda-linux-gnu/sysroot/lib64
make_prefix "$work/system" 26 sh
mv "$work/system/bin/node" "$work/node"
# Child processes must start through the old dynamic linker too.
echo "process.execPath = '$work/system/bin/node';" > "$work/exec-path.cjs"
cat > "$work/system/bin/node" << END
#!/bin/sh
exec $libraries/ld-2.28.so --library-path $libraries:$conda/lib $work/node --require $work/exec-path.cjs "\$@"
END
chmod +x "$work/system/bin/node"
old() { PATH=$work/system/bin "$@"; }
same "$(old node -p 'process.report.getReport().header.glibcVersionRuntime')" 2.28 "Node.js runs with glibc 2.28"

cd "$work"
old npm install --silent --global --prefix "$work/system" "$work"/dist/rfs-hdfs-[0-9]*.tgz
program=$work/system/lib/node_modules/rfs-hdfs
(cd "$program/tools/rfs" && old node -e 'const { dependencies, optionalDependencies } = require(process.argv[1]);
  for (const name in { ...dependencies, ...optionalDependencies }) require(name)' "$project/package.json")
old node -e 'require(process.argv[1])' "$program/common/base/native/rfs-linux-x64.node"
ok "the addon and all dependencies load"
same "$(old rfs up --namenodes 3 -- sh -c 'echo stored | rfs fs -put - /file && rfs fs -cat /file && rfs meta query "select path from files" --csv' 2> up.log | xargs)" \
  "stored path /file" "three namenodes serve and export a file"

rm -r "$program/tools/rfs/node_modules/lmdb/prebuilds"
refused "a namenode with lmdb's own binary" 'a native dependency cannot be loaded.*GLIBC' old rfs namenode --name-dir "$work/name"
