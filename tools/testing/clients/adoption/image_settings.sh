#!/usr/bin/env bash
# image_settings.sh VERSION CODEC...: the namenode of that version of Hadoop writes one namespace with each setting that changes
# its image, alone and in pairs. Each dry run must find the same contents.
version=$1
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/adoption_lib.sh"
source "$here/daemons_lib.sh"
cleanup() { stop_all; }
NAMENODE=server.namenode.NameNode
cd "$work"

CONF=$work/conf
mkdir "$CONF"
export HADOOP_CONF_DIR=$CONF
common=("fs.defaultFS=hdfs://127.0.0.1:$(free_port)" "dfs.namenode.http-address=127.0.0.1:$(free_port)"
  "dfs.namenode.name.dir=file://$work/name" "${workload_settings[@]}")
configure() { hadoop_xml "${common[@]}" "$@" | tee "$CONF/core-site.xml" > "$CONF/hdfs-site.xml"; }
answers() { timeout 30 "$rfs" dfsadmin -safemode get | grep OFF; }
use_hadoop "$version" org.lz4:lz4-java:1.8.0
[[ " ${*:2} " != *' ZStandardCodec '* ]] || use_libhadoop

# contents: writes an image, whose path is then in `image`, and prints what the dry run finds in it
contents() {
  checkpoint
  "$rfs" adopt --check --json > report || wrong "the check: $(cat report)"
  python3 -c 'import json; r = json.load(open("report"))["image"]; open("image", "w").write(r["path"]); print(r["contents"])'
}

configure
once apache "$CONF" $NAMENODE -format -nonInteractive > format.log 2>&1 || wrong "the format: $(tail format.log)"
start nn apache "$CONF" $NAMENODE
wait_for while_running answers
workload 1 200 append truncate concat replication zone striping > steps
expected=$(contents)

# try SETTING...: each is "parallel", "expanded" or the name of a codec
try() {
  local each settings=() marks=()
  for each in "$@"; do
    case $each in
      parallel) settings+=(dfs.image.parallel.{load=true,inode.threshold=1,target.sections=4}) ;;
      expanded) settings+=(dfs.image.string-tables.expanded=true) ;;
      *) settings+=(dfs.image.compress=true "dfs.image.compression.codec=org.apache.hadoop.io.compress.$each"); marks+=("$each") ;;
    esac
  done
  # Before 3.5, compression turns the sub-sections off.
  [[ " $* " != *' parallel '* || (${#marks[@]} != 0 && $version != 3.[5-9].*) ]] || marks+=(INODE_SUB)
  stop KILL nn
  configure "${settings[@]}"
  start nn apache "$CONF" $NAMENODE
  wait_for while_running answers
  same "$(contents)" "$expected" "Hadoop $version with $*"
  for each in "${marks[@]}"; do grep -qaF "$each" "$(cat image)" || wrong "the image has no $each"; done
}

switches=(parallel)
[[ $version != 2.* ]] || { switches+=(expanded); try parallel expanded; }
for switch in "${switches[@]}"; do try "$switch"; done
for codec in "${@:2}"; do
  try "$codec"
  for switch in "${switches[@]}"; do try "$codec" "$switch"; done
done
