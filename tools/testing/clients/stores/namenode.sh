#!/usr/bin/env bash
# For RFS_NAMENODE of the compatibility kit: each new cluster gets its own namespace in the store of RFS_STORE, which ends
# with the name of a namespace. The kit deletes the directory of a cluster when it formats it.
suffix=$HADOOP_CONF_DIR/../store-suffix
[ -e "$suffix" ] || echo "_${EPOCHSECONDS}_$$" > "$suffix"
exec "$(dirname "${BASH_SOURCE[0]}")/../../../../node_modules/.bin/rfs" namenode --store "$RFS_STORE$(< "$suffix")" "$@"
