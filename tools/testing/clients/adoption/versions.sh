#!/usr/bin/env bash
# versions.sh VERSION [NAME=VALUE...]: rfs takes over from the namenode of that version of Hadoop, which has these settings and no
# datanodes. It has written an image and edits behind it, and is killed. After more changes, the cluster rolls back to that version.
version=$1 seed=${SEED:-1}
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/adoption_lib.sh"
source "$here/daemons_lib.sh"
cleanup() { stop_all; }
NAMENODE=server.namenode.NameNode
cd "$work"

CONF=$work/conf
mkdir "$CONF"
hadoop_xml "fs.defaultFS=hdfs://127.0.0.1:$(free_port)" "dfs.namenode.http-address=127.0.0.1:$(free_port)" \
  "dfs.namenode.name.dir=file://$work/name" "${workload_settings[@]}" "${@:2}" | tee "$CONF/core-site.xml" > "$CONF/hdfs-site.xml"
export HADOOP_CONF_DIR=$CONF
use_hadoop "$version"
answers() { timeout 30 "$rfs" dfsadmin -safemode get | grep OFF; }
left_out=(append truncate concat replication zone) dialect=
[[ $version != 2.* ]] || left_out+=(striping)
[[ $version == 3.[4-9].* ]] || dialect=old
# With ordered deletion, Apache shows a deleted snapshot as NAME#ID until its turn comes. rfs has deleted it.
shown() { facts $dialect "$@" | grep -vE '/\.snapshot/[^/ ]*#[0-9]'; }

once apache "$CONF" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
layout=$(grep layoutVersion name/current/VERSION)
start nn apache "$CONF" $NAMENODE
wait_for while_running answers
workload "$seed" 250 "${left_out[@]}" > steps
checkpoint
workload $((seed + 1000)) 150 "${left_out[@]}" >> steps
"$rfs" adopt --check > report || wrong "the check: $(cat report)"
grep "A rollback writes layout ${layout#*=} " report > /dev/null || wrong "the check does not name the layout: $(cat report)"
shown > before
for kind in '^inode .*/\.snapshot/' '^acl .*user:' '^xattrs .*='; do grep -q "$kind" before || wrong "the workload has left no $kind"; done

rm name/in_use.lock
refused "the cutover is refused while Hadoop $version runs, also without its lock file" 'Stop that namenode first' \
  once ours "$CONF" namenode --adopt
stop KILL nn
start nn ours "$CONF" namenode --adopt -D rfs.namenode.symlinks.enabled=true
wait_for while_running answers
shown > after
diff before after >&2 || wrong "rfs shows something else"
ok "rfs shows the same $(wc -l < after) facts as Hadoop $version"

[[ $version != 2.* ]] || refused "the trial refuses erasure coding" 'trial period.*Hadoop 2' "$rfs" ec -setPolicy -path /w -policy RS-6-3-1024k
[ -z "$dialect" ] || refused "the trial refuses NVDIMM" 'trial period' "$rfs" storagepolicies -setStoragePolicy -path /w -policy ALL_NVDIMM
workload $((seed + 2000)) 150 "${left_out[@]}" >> steps
shown > before
stop TERM nn
"$rfs" namenode --export > exported 2>&1 || wrong "the export: $(cat exported)"
same "$(grep layoutVersion name/current/VERSION)" "$layout" "the export writes the layout of Hadoop $version"
start nn apache "$CONF" $NAMENODE
wait_for while_running answers
shown > after
diff before after >&2 || wrong "Hadoop $version shows something else"
checkpoint
ok "Hadoop $version shows the same $(wc -l < after) facts as rfs, and writes an image of its own"
