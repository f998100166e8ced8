#!/bin/sh
# For the image: compiles the sources in the lmdb package with optimization, which its own binaries lack. That saves about
# 1 µs of CPU time per change. lmdb looks for a binary in build/Release first. Start it with `npm exec`, which knows node-gyp.
set -eu
# A package with prebuilt addons contains an optimized lmdb, and does not install this one.
[ -d node_modules/lmdb ] || exit 0
cd node_modules/lmdb
# Only Node-API, so that the binary is not bound to one version of Node.js.
ENABLE_V8_FUNCTIONS=false node "$npm_config_node_gyp" rebuild -j max --nodedir="$(node -p 'path.resolve(process.execPath, "../..")')"
mv build/Release/lmdb.node . && rm -rf build && mkdir -p build/Release && mv lmdb.node build/Release
