#!/usr/bin/env bash
# rollback.sh VERSION [JOURNAL_NODES]: an HA cluster of that version of Hadoop aborts one cutover, and is then migrated. It is used
# through S3, the mount and undelete, and exported. Both namenodes of that version must then serve the same contents.
version=$1
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/daemons_lib.sh"
source "$clients/mount/mount_lib.sh"
need java curl
cleanup() { fusermount3 -u -z -q "$work/mounted" || true; kill -9 "${mount_pids[@]}" 2> /dev/null || true; stop_all; }
NAMENODE=server.namenode.NameNode
cd "$work"
use_hadoop "$version"

journals=(); for _ in $(seq 1 "${2:-3}"); do journals+=("$(free_port)"); done
rpc1=$(free_port) rpc2=$(free_port) s3=$(free_port)
common=(fs.defaultFS=hdfs://ha dfs.nameservices=ha 'dfs.ha.namenodes.ha=nn1,nn2' dfs.replication=1 dfs.heartbeat.interval=1
  "dfs.namenode.rpc-address.ha.nn1=127.0.0.1:$rpc1" "dfs.namenode.http-address.ha.nn1=127.0.0.1:$(free_port)"
  "dfs.namenode.rpc-address.ha.nn2=127.0.0.1:$rpc2" "dfs.namenode.http-address.ha.nn2=127.0.0.1:$(free_port)"
  "dfs.namenode.shared.edits.dir=qjournal://$(printf '127.0.0.1:%s\n' "${journals[@]}" | paste -sd';')/ha"
  dfs.client.failover.proxy.provider.ha=org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider
  'dfs.ha.fencing.methods=shell(true)' dfs.namenode.safemode.extension=0 dfs.namenode.safemode.threshold-pct=1
  "dfs.datanode.data.dir=file://$work/data" "dfs.datanode.address=127.0.0.1:$(free_port)"
  "dfs.datanode.http.address=127.0.0.1:$(free_port)" "dfs.datanode.ipc.address=127.0.0.1:$(free_port)"
  rfs.delete.retention=1d rfs.delete.retention.min-free=0)
# configure NAME [NAME=VALUE...]: writes the directory conf-NAME
configure() { mkdir "conf-$1"; hadoop_xml "${common[@]}" "${@:2}" | tee "conf-$1/core-site.xml" > "conf-$1/hdfs-site.xml"; }
for id in nn1 nn2; do configure $id "dfs.ha.namenode.id=$id" "dfs.namenode.name.dir=file://$work/name-$id"; done
nn1=$work/conf-nn1 nn2=$work/conf-nn2
export HADOOP_CONF_DIR=$nn1

activate() { wait_for while_running "$rfs" haadmin -transitionToActive "$1"; wait_for while_running serves 1; }
bootstrap_standby() { once apache "$nn2" $NAMENODE -bootstrapStandby -force > bootstrap.log 2>&1 || wrong "-bootstrapStandby: $(tail bootstrap.log)"; }
# contents: each entry with its attributes, and the digest of each file, also in the snapshot
contents() {
  local path
  "$rfs" fs -ls -R /data /data/.snapshot/before | tee listing
  # shellcheck disable=SC2013 # these paths have no spaces
  for path in $(awk '/^-/ { print $8 }' listing); do echo "$path $("$rfs" fs -cat "$path" | digest)"; done
}

for port in "${journals[@]}"; do
  configure "$port" "dfs.journalnode.edits.dir=$work/journal$port" "dfs.journalnode.rpc-address=127.0.0.1:$port" \
    "dfs.journalnode.http-address=127.0.0.1:$(free_port)"
  start "journal$port" apache "$work/conf-$port" qjournal.server.JournalNode
done
for port in "${journals[@]}"; do wait_for while_running listens "$port"; done
once apache "$nn1" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
start nn1 apache "$nn1" $NAMENODE
start dn apache "$nn1" server.datanode.DataNode
activate nn1
random_bytes 2 > bytes
"$rfs" fs -mkdir /data
for name in kept rewritten appended deleted; do "$rfs" fs -put bytes "/data/$name"; done
{ "$rfs" dfsadmin -allowSnapshot /data; "$rfs" fs -createSnapshot /data before; } > /dev/null
contents > before

# This leaves what a crash leaves just before the last step of a cutover: the journal nodes are fenced, and rfs has not served.
stop KILL nn1
need strace
HADOOP_CONF_DIR=$nn1 strace -f -o /dev/null -P "$work/name-nn1/adopting" -e inject='/^unlink:error=EIO' \
  "$rfs" namenode --adopt > cutover.log 2>&1 && wrong "the cutover has finished although its marker cannot be removed"
grep taken name-nn1/current/VERSION > /dev/null || wrong "the cutover: $(tail cutover.log)"
test -e name-nn1/adopting || wrong "the cutover has removed its marker"
"$rfs" adopt --abort > aborted 2>&1 || wrong "the abort: $(cat aborted)"
grep bootstrapStandby aborted > /dev/null || wrong "the abort: $(cat aborted)"
start nn1 apache "$nn1" $NAMENODE
activate nn1
contents | diff before - >&2 || wrong "the abort has changed something"
ok "after an aborted cutover, Hadoop $version serves the same contents"

bootstrap_standby
start nn2 apache "$nn2" $NAMENODE
echo late | "$rfs" fs -put - /data/late
for step in --check --prepare; do "$rfs" adopt $step > said 2>&1 || wrong "rfs adopt $step: $(cat said)"; done
contents > before
stop TERM nn1 nn2
start nn1 ours "$nn1" namenode --adopt
wait_for while_running serves 1
cp -p name-nn1/cluster-secret name-nn2/
start nn2 ours "$nn2" namenode
has_joined() { [ "$("$rfs" haadmin -status --json | grep -o '"votes": *true' | wc -l)" = 2 ]; }
wait_for while_running has_joined
contents | diff before - >&2 || wrong "rfs shows something else"
ok "rfs serves the same contents, with two namenodes and Apache's datanode"

start s3 ours "$nn1" s3 --address "127.0.0.1:$s3" --admin-address "127.0.0.1:$(free_port)"
wait_for while_running listens "$s3"
eval "$("$rfs" s3 key create | grep export)"
s3() { curl -sS --fail-with-body --aws-sigv4 aws:amz:us-east-1:s3 -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
  -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" "http://127.0.0.1:$s3/data/$1" "${@:2}"; }
for key in objects/a objects/b; do s3 $key -T bytes; done
s3 objects/b -X DELETE
same "$(s3 kept | digest)" "$(digest < bytes)" "S3 reads a file of Apache, and puts and deletes objects"
stop TERM s3

start_mount mounted /data
echo new > mounted/rewritten
echo more >> mounted/appended
cp bytes mounted/copied
rm mounted/deleted
fusermount3 -u mounted
wait "${mount_pids[@]}"
for name in deleted objects/b; do "$rfs" fs -undelete "/data/$name"; done
"$rfs" fs -rm -skipTrash /data/late > /dev/null
same "$("$rfs" fs -cat /data/{rewritten,deleted,objects/b} | digest)" "$( (echo new; cat bytes bytes) | digest)" "the mount changes files, and undelete restores two"
contents > before

"$rfs" dfsadmin -safemode enter > /dev/null
{ "$rfs" haadmin -transfer nn1; "$rfs" haadmin -remove nn2; } > /dev/null
stop TERM nn1 nn2
refused "the dry run of the export names the retained file" '"kind":"lost","path":"/data/late"' "$rfs" namenode --export --dry-run --json
"$rfs" namenode --export --force > exported 2>&1 || wrong "the export: $(cat exported)"
start nn1 apache "$nn1" $NAMENODE
activate nn1
contents | diff before - >&2 || wrong "Hadoop $version shows something else"
ok "Hadoop $version serves the same contents again: $(grep -c '^-' before) files"

bootstrap_standby
start nn2 apache "$nn2" $NAMENODE
echo after | "$rfs" fs -put - /after
stop KILL nn1
activate nn2
contents | diff before - >&2 || wrong "the second namenode shows something else"
same "$("$rfs" fs -cat /after)" after "so does its second namenode after a failover"
