#!/usr/bin/env bash
# Follows the advice of docs/migrate/from-hdfs.md that guide.sh, ha.sh and rollback.sh do not, with one namenode of Apache
# and one datanode. A file that nobody deletes must survive all of it.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/daemons_lib.sh"
need java
cleanup() { stop_all; }
NAMENODE=server.namenode.NameNode DATANODE=server.datanode.DataNode
CONF=$work/conf
export HADOOP_CONF_DIR=$CONF
cd "$work"
mkdir conf
hadoop_xml "fs.defaultFS=hdfs://127.0.0.1:$(free_port)" "dfs.namenode.http-address=127.0.0.1:$(free_port)" dfs.replication=1 \
  "dfs.namenode.name.dir=file://$work/name" "dfs.datanode.data.dir=file://$work/data" dfs.heartbeat.interval=1 \
  dfs.namenode.safemode.extension=0 dfs.namenode.safemode.threshold-pct=1 "dfs.datanode.address=127.0.0.1:$(free_port)" \
  "dfs.datanode.http.address=127.0.0.1:$(free_port)" "dfs.datanode.ipc.address=127.0.0.1:$(free_port)" |
  tee conf/core-site.xml > conf/hdfs-site.xml
dfsadmin() { once apache "$CONF" tools.DFSAdmin "$@" > admin.log 2>&1 || wrong "hdfs dfsadmin $*: $(cat admin.log)"; }
start_apache() { start nn apache "$CONF" $NAMENODE "$@"; wait_for while_running serves 1; }
start_rfs() { start nn ours "$CONF" namenode "$@"; wait_for while_running serves 1; }
trash_has() { [ "$(in_trash data)" = "$1" ]; }
is_kept() { same "$("$rfs" fs -cat /kept)" kept "$1"; }
export_to_apache() { stop TERM nn; "$rfs" namenode --export > exported 2>&1 || wrong "the export: $(cat exported)"; }

once apache "$CONF" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
start dn apache "$CONF" $DATANODE
start_apache
stop TERM nn dn
start dn apache "$CONF" $DATANODE
start_apache -upgrade
for name in kept first second; do echo $name | "$rfs" fs -put - "/$name"; done
refused "the check refuses an unfinalized upgrade" 'dfsadmin -finalizeUpgrade' "$rfs" adopt --check
# The datanode misses the finalization, so it still has its old state at the cutover.
stop TERM dn
dfsadmin -finalizeUpgrade
"$rfs" adopt --check > report || wrong "the check after -finalizeUpgrade: $(cat report)"
[ -n "$(find data -maxdepth 3 -name previous)" ] || wrong "the datanode has no unfinalized upgrade"

"$rfs" fs -mkdir /damaged /lost
stop KILL nn
sed -i 's|/damaged|/DAMAGED|' name/current/edits_inprogress_*
refused "the cutover refuses damaged edits" 'namenode -recover' once ours "$CONF" namenode --adopt
echo Y | once apache "$CONF" $NAMENODE -recover -force > recover.log 2>&1 || wrong "-recover: $(tail recover.log)"
ok "Apache is not fenced then, and repairs its edits"

start dn apache "$CONF" $DATANODE
start_rfs --adopt
has_no_previous() { [ -z "$(find data -maxdepth 3 -name previous)" ]; }
wait_for while_running has_no_previous
"$rfs" fs -rm -skipTrash /first > /dev/null
wait_for while_running trash_has 1
ok "a datanode that has missed the finalization learns it from rfs, and then keeps deleted replicas"

# In safe mode, the namenode does not have the restored replicas deleted again.
"$rfs" dfsadmin -safemode enter > /dev/null
stop TERM dn
start dn apache "$CONF" $DATANODE -rollback
has_replicas() { [ "$(find data -path '*/finalized/*' -name '*.meta' | grep -vc trash/)" = "$1" ]; }
wait_for while_running has_replicas 3
"$rfs" dfsadmin -safemode leave > /dev/null
is_kept "-rollback restores the trash of Apache's datanode, and keeps the other replicas"

export_to_apache
mv name/current exported-current
rm name/exported
start_rfs
is_kept "rfs continues after an export that Apache has not used"
"$rfs" fs -rm -skipTrash /second > /dev/null
has_trash() { ! trash_has 0; }
wait_for while_running has_trash
export_to_apache
start_apache
dfsadmin -safemode enter
dfsadmin -rollingUpgrade prepare
refused "the check refuses a rolling upgrade" 'rollingUpgrade finalize' "$rfs" adopt --check
dfsadmin -rollingUpgrade finalize
wait_for while_running trash_has 0
is_kept "after the rollback, a rolling upgrade of Apache empties the trash"

remove_state_of_rfs name
"$rfs" adopt --check > report || wrong "the check after a finalized rolling upgrade: $(cat report)"
dfsadmin -listOpenFiles
stop TERM nn dn
start dn ours "$CONF" datanode
start_rfs --adopt
is_kept "the cluster is migrated again, with a finalized rolling upgrade in its edits"

echo third | "$rfs" fs -put - /third
before=$(in_trash data)
"$rfs" fs -rm -skipTrash /third > /dev/null
has_more_trash() { [ "$(in_trash data)" -gt "$before" ]; }
wait_for while_running has_more_trash
"$rfs" dfsadmin -safemode enter > /dev/null
"$rfs" dfsadmin -replicaTrash restore > restored 2>&1 || wrong "-replicaTrash restore: $(cat restored)"
wait_for while_running trash_has 0
is_kept "-replicaTrash restore empties the trash of rfs's datanode"

mkdir reports
dfsadmin -fetchImage reports
once apache "$CONF" tools.offlineImageViewer.OfflineImageViewerPB -p Delimited -i reports/fsimage_* -o files.tsv > oiv.log 2>&1 || wrong "oiv: $(tail oiv.log)"
same "$(grep -c '^/kept' files.tsv)" 1 "oiv reads a fetched image"
