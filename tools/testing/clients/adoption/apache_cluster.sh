#!/usr/bin/env bash
# apache_cluster.sh VERSION [secure] [NAME=VALUE...]: runs the cluster of cluster_lib.sh until Ctrl-C, for a migration by hand.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/cluster_lib.sh"
cat <<END
Hadoop $version is running. Ctrl-C or "kill $$" stops it and removes its data. In another shell, you are the superuser after
  nsenter --net --target $$
  . $work/env
Each of nn1, nn2, jn1 to jn3, dn1, dn2 and the unused dn3 has a directory with its settings, data and logs:
  HADOOP_CONF_DIR=$work/nn1 hdfs --daemon stop namenode
END
trap 'exit 0' TERM
while sleep 1; do :; done
