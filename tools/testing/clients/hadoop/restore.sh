#!/usr/bin/env bash
# Three namenodes with undelete are lost and restored as the guide says, with a failover in between. Hadoop's client checks the files.
# It runs in a mount namespace of its own, for a disk that is full.
[ -n "${IN_NAMESPACE:-}" ] || IN_NAMESPACE=1 exec unshare --mount --propagation private bash "$0" "$@"
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
up() {
  rm -f "$work/up.json"
  UP_OPTIONS="--namenodes 3 --no-flight" start_cluster 3 rfs.delete.retention=1d rfs.delete.retention.min-free=0
}
hadoop() { java -cp "$(jars)" org.apache.hadoop.fs.FsShell "$@"; }
no_replica_has() { ! grep -rqs "$1" "$CLUSTER"/datanode*/data; }
reports() { "$rfs" restore --report 2>&1 | grep "$1" > /dev/null; }
up
cd "$work"
echo old > old; echo new > new; echo vanishes > gone
"$rfs" fs -mkdir /d; "$rfs" fs -put old gone /d
"$rfs" dfsadmin -allowSnapshot /d; "$rfs" fs -mv /d/gone /gone; "$rfs" fs -createSnapshot /d before
"$rfs" backup namespace.backup
hadoop -appendToFile new /d/old
"$rfs" fs -rm -skipTrash /gone; "$rfs" dfsadmin -purgeDeleted /gone
wait_for no_replica_has vanishes
stop_cluster
rm -r "$CLUSTER"/namenode*/name

mkdir full; mount -t tmpfs -o size=16k full full; head -c 16k /dev/zero > full/zeros
cleanup() { umount "$work/full"; }
export HADOOP_CONF_DIR=$CLUSTER/namenode2/conf
refused "a full disk is named" "is full" "$rfs" restore namespace.backup --name-dir "$work/full/name"

"$rfs" restore namespace.backup
up
wait_for reports "/d/old: .*original 4 bytes, recovered 8 bytes"
"$rfs" dfsadmin -safemode forceExit
# The lost block would keep the followers in the startup safe mode.
has_left_safe_mode() { curl -fs "http://$1/jmx?qry=Hadoop:service=NameNode,name=NameNodeInfo" | grep -E '"Safemode" ?: ?""' > /dev/null; }
for http in $(describe "' '.join(n['http'] for n in d['namenodes'])"); do wait_for has_left_safe_mode "$http"; done
leader=$("$rfs" haadmin -getAllServiceState | awk '$2 == "active" { print $1 }')
kill -9 "$(describe "next(n['pid'] for n in d['namenodes'] if n['rpc'].endswith(':${leader##*:}'))")"
wait_for "$rfs" restore --adopt /d/old
same "$(hadoop -cat /d/old /d/.snapshot/before/old | xargs)" "old new old" "the file has what was appended, and its snapshot has not"
hadoop -appendToFile new /d/old
same "$(hadoop -cat /d/old | xargs)" "old new new" "it can be appended to"

refused "fsck deletes the lost file" "/gone: MISSING" "$rfs" fsck / -delete
"$rfs" dfsadmin -purgeDeleted /
stop_cluster
up
same "$("$rfs" dfsadmin -safemode get | grep -c '^Safe mode is OFF in ')" 3 "the next start leaves safe mode"
