#!/usr/bin/env bash
# Hadoop's own `dfsadmin -reconfig` changes a setting of a running namenode and of all datanodes.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
start_cluster 1
reconfig() { hadoop org.apache.hadoop.hdfs.tools.DFSAdmin -reconfig "$@"; }

# change namenode|datanode ADDRESS KEY VALUE
change() {
  local daemon="d['$1s'][0]"
  sed -i "s,</configuration>,<property><name>$3</name><value>$4</value></property>&," "$(describe "${daemon}['dir']")/conf/hdfs-site.xml"
  reconfig "$1" "$2" start > /dev/null
  has_ended() { reconfig "$1" "$2" status > "$work/status" && grep -q 'and finished at' "$work/status"; }
  wait_for has_ended "$1" "$2"
  same "$(grep -E '^(SUCCESS|FAILED)' "$work/status")" "SUCCESS: Changed property $3" "the status of the $1 names the change"
  same "$(curl -s "http://$(describe "${daemon}['http']")/conf?name=$3" | grep -c "<value>$4</value>")" 1 "its /conf has the new value"
}

change namenode "${HDFS#hdfs://}" dfs.namenode.replication.max-streams 3
change datanode livenodes dfs.datanode.balance.max.concurrent.moves 7
same "$(reconfig namenode "${HDFS#hdfs://}" properties | grep -cx dfs.heartbeat.interval)" 1 "properties lists what can change"
