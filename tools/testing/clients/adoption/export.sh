#!/usr/bin/env bash
# export.sh [SEED [STEPS [KIND...]]]: the rollback, as docs/migrate/rollback.md describes it. A random workload
# runs on rfs, whose namenode is then killed and exported. Apache's namenode starts with the same configuration, and
# must show the same. Then the workload goes on, and all snapshots are deleted. The datanodes stay those of rfs.
seed=${1:-1} steps=${2:-300}
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/adoption_lib.sh"
source "$here/daemons_lib.sh"
cleanup() { stop_all; }
namenode() { "$rfs" namenode --conf "$CLUSTER/namenode1/conf" "$@"; }
hdfs() { hadoop "org.apache.hadoop.hdfs.$1" "${@:2}"; }
# Apache counts quotas anew at each start, and then takes equal attributes for different ones.
stable() { dump "$@" | grep -v '^usage \|^modified ' | LC_ALL=C sort; }
total() { curl -sf "$WEB/jmx?qry=Hadoop:service=NameNode,name=FSNamesystem" | sed -n "s/.*\"$1\" : \([0-9]*\).*/\1/p"; }

UP_OPTIONS="--no-restart --no-flight --kms" start_cluster 3 "${workload_settings[@]}" rfs.namenode.symlinks.enabled=true \
  dfs.namenode.delegation.token.always-use=true dfs.namenode.safemode.extension=0
{
  echo '<configuration>'
  printf '<property><name>%s</name><value>%s</value></property>\n' hadoop.kms.blacklist.DECRYPT_EEK nobody \
    default.key.acl.MANAGEMENT '*' default.key.acl.READ '*' default.key.acl.GENERATE_EEK '*' default.key.acl.DECRYPT_EEK '*'
  echo '</configuration>'
} > "$CLUSTER/kms/kms-acls.xml"
workload "$seed" "$steps" "${@:3}" > "$work/steps" || wrong "the workload on rfs: $(tail -n 3 "$work/steps")"
hdfs tools.DelegationTokenFetcher --renewer "$(id -un)" "$work/token" > /dev/null

mkdir "$work/fetched"
hdfs tools.DFSAdmin -fetchImage "$work/fetched"
"$rfs" dfsadmin -fetchImage "$work/image"
hdfs tools.offlineImageViewer.OfflineImageViewerPB -p XML -i "$work"/fetched/fsimage_* -o "$work/image.xml"
grep '<name>w</name>' "$work/image.xml" > /dev/null || wrong "oiv does not find the files in the fetched image"
same "$(head -c 8 "$work/image")" HDFSIMG1 "both clients fetch an image, and oiv reads it"

"$rfs" fs -mkdir /packed
"$rfs" storage set /packed --compression lz4 > /dev/null
refused "an export beside a running namenode is refused" 'locked by' namenode --export
stable > "$work/before"
pid=$(describe "d['namenodes'][0]['pid']")
kill -KILL "$pid"
wait_for test ! -d "/proc/$pid"
refused "compression is named first" 'rfs storage set PATH --compression none' namenode --export
namenode --export --force > "$work/exported" 2>&1 || wrong "the export: $(cat "$work/exported")"
refused "rfs does not start after the export" 'was exported to Apache' namenode
image=$(sed -n 's/^  \(.*fsimage_.*\)/\1/p' "$work/exported")
hdfs server.namenode.FsImageValidation "$image" > "$work/validation" 2>&1 || wrong "FsImageValidation: $(tail "$work/validation")"
ok "FsImageValidation finds nothing"

start apache apache "$CLUSTER/namenode1/conf" server.namenode.NameNode
wait_for while_running serves 3
stable exported > "$work/after"
diff "$work/before" "$work/after" >&2 || wrong "Apache shows something else"
ok "Apache shows the same $(wc -l < "$work/after") facts, with $(grep -c '^snapshot ' "$work/after") snapshots"
hdfs tools.DelegationTokenFetcher --renew "$work/token" > /dev/null || wrong "Apache does not know the token"
hdfs tools.DFSck / | grep 'is HEALTHY' > /dev/null || wrong "fsck under Apache"
ok "Apache renews a token of rfs, and its fsck finds nothing"

# A truncate of a renamed file loses blocks of its snapshots, also in a file system that only Apache has written.
# After it has renamed a striped file, Apache may fail to delete a snapshot (INodeFile.collectBlocksBeyondSnapshot).
workload $((seed + 1000)) $((steps / 3)) truncate symlink renameStriped > "$work/later" || wrong "the workload on Apache: $(tail -n 3 "$work/later")"
dump > "$work/worked"
! grep ERROR "$work/worked" >&2 || wrong "Apache cannot read everything after more changes"
workload thaw
dump > "$work/thawed"
present() { grep '^inode \|^blocks \|^content ' "$1" | grep -v '/\.snapshot/'; }
diff <(present "$work/worked") <(present "$work/thawed") >&2 || wrong "the deletion of the snapshots has changed files"
! grep -E 'NullPointer|IllegalState|IndexOutOfBounds|AssertionError' "$work/apache.log" >&2 || wrong "an exception in Apache's namenode"
ok "Apache goes on, and deletes all snapshots. It has $(total FilesTotal) inodes for $(grep -c '^inode ' "$work/thawed") paths"

stop KILL apache
refused "a second export would undo Apache's changes" 'just start it again' namenode --export --force
