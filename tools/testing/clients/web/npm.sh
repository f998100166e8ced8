#!/usr/bin/env bash
# npm's webhdfs package.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
directory=$(from_npm webhdfs@1.2.0)
start_cluster 3 dfs.blocksize=67108864 hadoop.user.group.static.mapping.overrides="root=supergroup;eve=eve"
random_bytes 300 > "$work/big"
node --no-deprecation "$here/npm.mjs" "$directory" "${WEB#http://}" "$work/big"
