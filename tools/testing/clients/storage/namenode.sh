#!/usr/bin/env bash
# For RFS_NAMENODE of the compatibility kit: a namenode in which everything is compressed and deduplicated each second.
# The file in MARKED shows that the settings were set.
rfs=$(dirname "${BASH_SOURCE[0]}")/../../../../node_modules/.bin/rfs
(while kill -0 $$ && ! "$rfs" storage set / --compression lz4 --dedup >> "$MARKED"; do sleep 0.2; done) &
exec "$rfs" namenode -D rfs.storage.interval=1s "$@"
