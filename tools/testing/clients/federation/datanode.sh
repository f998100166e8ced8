#!/usr/bin/env bash
# For RFS_DATANODE of the compatibility kit: a datanode that starts when namenode.sh has both nameservices. So no test begins before.
until [ -e "$HADOOP_CONF_DIR/../federated" ]; do sleep 0.1; done
exec "$(dirname "${BASH_SOURCE[0]}")/../../../../node_modules/.bin/rfs" datanode "$@"
