#!/usr/bin/env bash
# hdfs [--daemon start|stop] COMMAND ARGUMENTS...: stands in for Hadoop's launcher, which Maven does not have. cluster_lib.sh puts it
# on the PATH. HADOOP_CONF_DIR selects the machine. The log and the pid of a daemon are in that directory.
set -euo pipefail
if [ "$1" = --daemon ]; then
  files=$HADOOP_CONF_DIR/$3
  if [ "$2" = start ]; then
    "$0" "${@:3}" >> "$files.log" 2>&1 < /dev/null &
    echo $! > "$files.pid"
  else
    pid=$(cat "$files.pid")
    rm "$files.pid"
    kill "$pid"
    while [ -e "/proc/$pid/exe" ]; do sleep 0.1; done
  fi
  exit
fi

declare -A classes=([namenode]=hadoop.hdfs.server.namenode.NameNode [datanode]=hadoop.hdfs.server.datanode.DataNode
  [journalnode]=hadoop.hdfs.qjournal.server.JournalNode [zkfc]=hadoop.hdfs.tools.DFSZKFailoverController
  [kms]=hadoop.crypto.key.kms.server.KMSWebServer [zookeeper]=zookeeper.server.ZooKeeperServerMain)
if [ -n "${classes[$1]:-}" ]; then set -- "org.apache.${classes[$1]}" "${@:2}"; else set -- Shell "$@"; fi
# shellcheck disable=SC2086 # a command with options
exec $APACHE_JAVA "-Dkms.config.dir=$HADOOP_CONF_DIR" -cp "$HADOOP_CONF_DIR:$APACHE_JARS" "$@"
