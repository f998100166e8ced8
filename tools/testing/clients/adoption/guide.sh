#!/usr/bin/env bash
# Runs the commands at the top of docs/migrate/from-hdfs.md, and those of its rollback, on one namenode and one
# datanode of Apache.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/daemons_lib.sh"
need java
cleanup() { stop_all; }
NAMENODE=server.namenode.NameNode
CONF=$work/conf
export HADOOP_CONF_DIR=$CONF
cd "$work"
mkdir conf
hadoop_xml "fs.defaultFS=hdfs://127.0.0.1:$(free_port)" "dfs.namenode.http-address=127.0.0.1:$(free_port)" dfs.replication=1 \
  "dfs.namenode.name.dir=file://$work/name" "dfs.datanode.data.dir=file://$work/data" dfs.heartbeat.interval=1 \
  dfs.namenode.safemode.extension=0 dfs.namenode.safemode.threshold-pct=1 "dfs.datanode.address=127.0.0.1:$(free_port)" "dfs.datanode.http.address=127.0.0.1:$(free_port)" \
  "dfs.datanode.ipc.address=127.0.0.1:$(free_port)" | tee conf/core-site.xml > conf/hdfs-site.xml

# commands HEADING: the first block of commands below that heading. The additional namenodes are left out.
commands() { awk -v heading="$1" 'index($0, heading) == 1 { on = 1 } on && /additional namenode/ { exit } on && /^    / { found = 1; print; next } found { exit }' "$project/docs/migrate/from-hdfs.md" "$project/docs/migrate/rollback.md"; }

# follow HEADING: daemons run in the background, and the next command waits until they serve
follow() {
  local line
  while read -r line; do
    case $(sed 's/ \+#.*//' <<< "$line") in
      'hdfs --daemon stop namenode' | '# Stop all '*) stop TERM nn ;;
      'hdfs --daemon start namenode') start nn apache "$CONF" $NAMENODE; wait_for while_running serves 1 ;;
      'rfs namenode --adopt') start nn ours "$CONF" namenode --adopt; wait_for while_running serves 1 ;;
      'rfs haadmin -remove NAME') continue ;; # This group has one member. ha.sh removes others.
      rfs\ *) eval "\"\$rfs\" ${line#rfs }" > said 2>&1 < /dev/null || wrong "$line: $(cat said)" ;;
      *) wrong "this script does not know the command $line" ;;
    esac
    ok "$line"
  done < <(commands "$1")
}

once apache "$CONF" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
start nn apache "$CONF" $NAMENODE
start dn apache "$CONF" server.datanode.DataNode
wait_for while_running serves 1
echo apache | "$rfs" fs -put - /file
follow '# Migrate from'
same "$("$rfs" adopt --json | grep -c finalized)" 1 "the cluster has moved in"
echo rfs | "$rfs" fs -appendToFile - /file
follow '# Roll back'
same "$(fs -cat /file | paste -sd' ') $(grep -c 'storageType=NAME_NODE$' name/current/VERSION)" "apache rfs 1" "Apache has all changes again"
