#!/usr/bin/env bash
# versions.sh VERSION CODEC [SEED]: rfs takes over from the namenode of that version of Hadoop, which has no datanodes. It has
# written an image that is compressed with DefaultCodec or GzipCodec, and edits behind it, and is killed.
version=$1 codec=org.apache.hadoop.io.compress.$2 seed=${3:-1}
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/adoption_lib.sh"
source "$here/daemons_lib.sh"
cleanup() { stop_all; }
cd "$work"

CONF=$work/conf
# The jar of Hadoop 2 lacks the pages that its namenode looks for.
mkdir -p "$CONF"/webapps/{hdfs,static}
hadoop_xml "fs.defaultFS=hdfs://127.0.0.1:$(free_port)" "dfs.namenode.http-address=127.0.0.1:$(free_port)" \
  "dfs.namenode.name.dir=file://$work/name" dfs.image.compress=true "dfs.image.compression.codec=$codec" "${workload_settings[@]}" |
  tee "$CONF/core-site.xml" > "$CONF/hdfs-site.xml"
export HADOOP_CONF_DIR=$CONF
libraries=$(with_dependencies org.apache.hadoop:hadoop-{common,hdfs,hdfs-client}:"$version")
namenode() {
  exec java -Xmx400m $SMALL_JVM "-Dlog4j.configuration=file:$work/log4j.properties" -cp "$CONF:$libraries" \
    org.apache.hadoop.hdfs.server.namenode.NameNode "$@"
}
answers() { timeout 30 "$rfs" dfsadmin -safemode get | grep OFF; }
left_out=(append truncate concat replication zone) dialect=
[[ $version != 2.* ]] || { left_out+=(striping); dialect=hadoop2; }

once namenode -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
start nn namenode
wait_for while_running answers
workload "$seed" 250 "${left_out[@]}" > steps
for verb in '-safemode enter' -saveNamespace '-safemode leave'; do "$rfs" dfsadmin $verb > /dev/null; done
image=$(ls name/current/fsimage_*[0-9] | grep -v md5 | tail -n 1)
grep -qaF "$codec" "$image" || wrong "$image is not compressed"
workload $((seed + 1000)) 150 "${left_out[@]}" >> steps
"$rfs" adopt --check > report || wrong "the check: $(cat report)"
facts $dialect > before
for kind in '^inode .*/\.snapshot/' '^acl .*user:' '^xattrs .*='; do grep -q "$kind" before || wrong "the workload has left no $kind"; done

rm name/in_use.lock
refused "the switch is refused while Hadoop $version runs, also without its lock file" 'Stop that namenode first' \
  once ours "$CONF" namenode --adopt
stop KILL nn
start nn ours "$CONF" namenode --adopt -D rfs.namenode.symlinks.enabled=true
wait_for while_running answers
facts $dialect > after
diff before after >&2 || wrong "rfs shows something else"
ok "rfs shows the same $(wc -l < after) facts as Hadoop $version"
