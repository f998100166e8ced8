#!/usr/bin/env bash
# striped.sh [KIND [KIND]]: RS-3-2 on six datanodes, which are of these kinds in turn: rfs or apache. Hadoop's shell,
# hdfs-native, WebHDFS and rfs write and read files with lengths around every boundary. One datanode dies during a write,
# two are dead during reads, and their internal blocks are reconstructed.
# `RECORD=1 TARGET=apache striped.sh apache` writes striped.txt: the internal blocks and checksums that Apache HDFS has.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
kinds=("${1:-rfs}" "${2:-${1:-rfs}}")
python=$("$clients/venv.sh" native "hdfs-native==0.14.7")
CELL=$((1024 * 1024))
start_cluster 0 dfs.blocksize=$((2 * CELL)) dfs.replication=3 dfs.heartbeat.interval=1 dfs.namenode.heartbeat.recheck-interval=500 \
  dfs.namenode.redundancy.considerLoad=false dfs.namenode.redundancy.interval.seconds=1s dfs.namenode.replication.max-streams=20 \
  dfs.namenode.replication.max-streams-hard-limit=20 dfs.namenode.replication.work.multiplier.per.iteration=20 \
  dfs.namenode.reconstruction.pending.timeout-sec=15 dfs.namenode.ec.system.default.policy=RS-3-2-1024k
cd "$work"

property() { printf '<property><name>%s</name><value>%s</value></property>\n' "$1" "$2"; }
declare -a pid
cleanup() { kill -9 "${pid[@]}" ${writer:-} 2>/dev/null; wait "${pid[@]}" 2>/dev/null; }
start_datanode() {
  local each
  mkdir "dn$1"
  cp "$CONF/core-site.xml" "dn$1/"
  echo "<configuration>$(property dfs.namenode.rpc-address "${HDFS#hdfs://}"; property dfs.datanode.data.dir "file://$work/dn$1/data"
    for each in address http.address ipc.address; do property "dfs.datanode.$each" "127.0.0.1:$(free_port)"; done
    for each in "${data_port[@]}"; do property "${each%%=*}" "${each#*=}"; done
    property dfs.heartbeat.interval 1)</configuration>" > "dn$1/hdfs-site.xml"
  if [ "${kinds[$1 % 2]}" = rfs ]; then "$rfs" datanode --conf "dn$1" > "dn$1/log" 2>&1 &
  else java -Xmx256m -XX:TieredStopAtLevel=1 -cp "dn$1:$(jars | cut -d: -f2-)" org.apache.hadoop.hdfs.server.datanode.DataNode > "dn$1/log" 2>&1 &
  fi
  pid[$1]=$!
}
kill_datanode() { kill -9 "${pid[$1]}"; wait "${pid[$1]}" 2>/dev/null || true; unset "pid[$1]"; }
# shows NAME=NUMBER...: true when the namenode's FSNamesystemState bean has these numbers
shows() {
  local bean each; bean=$(curl -s "$WEB/jmx?qry=Hadoop:service=NameNode,name=FSNamesystemState")
  for each; do grep -E "\"${each%=*}\" *: *${each#*=}\b" <<< "$bean" > /dev/null || return 1; done
}
# fsck PATH[&OPTION=1...]: the namenode's report
fsck() { curl -s "$WEB/fsck?ugi=$(whoami)&path=$1"; }
javac -proc:none -cp "$(jars)" -d classes "$here/Shell.java"
hdfs() { java -Xmx1g -XX:TieredStopAtLevel=1 -cp "$work/classes:$(jars)" Shell "$@" 2>> hadoop.log || { tail -20 hadoop.log >&2; return 1; }; }
# internal blocks: one digest for the different contents of all block files and meta files
units() { find dn*/data -path '*/finalized/*' -name 'blk_*' -exec sha256sum {} + | cut -d' ' -f1 | sort -u | digest; }
# read_back DIRECTORY NAME: checks the copy of the files in a local directory
read_back() { diff -r files "$1" || wrong "$2"; rm -r "$1"; ok "$2"; }
COMPOSITE="-Ddfs.checksum.combine.mode=COMPOSITE_CRC"
hadoop_checksums() { hdfs "$@" "dfs -checksum /ec/hadoop/*" "dfs $COMPOSITE -checksum /ec/hadoop/*" | grep '^/ec/'; }
rfs_checksums() { "$rfs" fs -checksum '/ec/hadoop/*'; "$rfs" fs $COMPOSITE -checksum '/ec/hadoop/*'; }
# being_written BYTES: the numbers of the datanodes that have at least this much of an internal block of an open block group
being_written() { find dn*/data -path '*/rbw/*' -name 'blk_*' -size +$(($1 - 1))c | cut -c3 | sort -u; }
all_units_have() { [ "$(being_written "$1" | wc -l)" -ge 5 ]; }

for each in 0 1 2 3 4 5; do start_datanode $each; done
random_bytes 14 > all
mkdir files
for edge in 1 $CELL $((2 * CELL)) $((3 * CELL)) $((6 * CELL)); do
  for length in $((edge - 1)) $edge $((edge + 1)); do head -c "$length" all > "files/$length"; done
done
wait_for shows NumLiveDataNodes=6

checksums=$(hadoop_checksums "dfs -mkdir /ec" "ec -setPolicy -path /ec -policy RS-3-2-1024k" "dfs -put files /ec/hadoop")
[ -z "${RECORD:-}" ] || { printf '%s\n' "$(units)" "$checksums" > "$here/striped.txt"; exit; }
same "$(units)" "$(head -1 "$here/striped.txt")" "the units that Hadoop's client writes have the same bytes as in Apache HDFS"
same "$checksums" "$(tail -n +2 "$here/striped.txt")" "Hadoop's client gets Apache's checksums of both kinds"
same "$(rfs_checksums)" "$checksums" "so does rfs"
"$rfs" fs -put files /ec/rfs
same "$(units)" "$(head -1 "$here/striped.txt")" "rfs writes the same internal blocks"
"$python" "$here/native.py" "$HDFS" put files /ec/native
"$rfs" fs -get /ec/native got
read_back got "rfs reads what hdfs-native has written"

mkfifo stopped
"$rfs" fs -put -d - /ec/stopped < stopped & writer=$!
exec 3> stopped
head -c $((4 * CELL)) all >&3
wait_for all_units_have $CELL
kill -9 $writer; wait $writer 2>/dev/null || true; exec 3>&-
recovered() { "$rfs" debug recoverLease -path /ec/stopped > /dev/null 2>&1; }
closed() { curl -s "$WEB/webhdfs/v1/ec/stopped?op=GETFILESTATUS&user.name=$(whoami)" | grep "\"length\":$((3 * CELL))," > /dev/null; }
recovered || wait_for closed
same "$("$rfs" fs -cat /ec/stopped | digest)" "$(head -c $((3 * CELL)) all | digest)" "lease recovery keeps the whole stripe of a killed writer"

mkfifo pipe
hdfs "dfs -put -d - /ec/interrupted" < pipe & writer=$!
exec 3> pipe
head -c $((4 * CELL)) all >&3
wait_for all_units_have $((CELL / 2))
victim=$(being_written $((CELL / 2)) | sed -n 1p)
kill_datanode "$victim"
tail -c +$((4 * CELL + 1)) all >&3; exec 3>&-
wait $writer || wrong "Hadoop's client could not write on"
ok "Hadoop's client writes on when a datanode dies"

kill_datanode $(((victim + 1) % 6))
same "$(hadoop_checksums "dfs -get /ec/rfs got" "dfs -get /ec/interrupted")" "$checksums" "the checksums are the same with two dead datanodes"
read_back got "Hadoop's client reads what rfs has written, with two dead datanodes"
same "$(digest < interrupted)" "$(digest < all)" "and the file whose datanode died"
"$rfs" fs -get /ec/hadoop got
read_back got "rfs reads what Hadoop's client has written, with two dead datanodes"
# Apache's namenode ignores an excluded datanode that is named by its HTTP port, and redirects to it until it has removed
# its replicas. That is some seconds after it counts as dead.
only_four_holders() {
  [ "$(fsck '/ec/hadoop&files=1&blocks=1&locations=1' | grep -oE '127\.0\.0\.1:[0-9]+,' | sort -u | wc -l)" = 4 ]
}
[ "$TARGET" = rfs ] || wait_for only_four_holders
"$rfs" fs -get "webhdfs://${WEB#http://}/ec/hadoop" got
read_back got "WebHDFS reads it too"

start_datanode 7
wait_for shows NumLiveDataNodes=5 NumDeadDataNodes=2
whole() { fsck /ec | grep -E 'Under-erasure-coded block groups:\s+0 ' > /dev/null && shows UnderReplicatedBlocks=0 PendingReplicationBlocks=0; }
wait_for whole
fsck /ec | grep 'is HEALTHY' > /dev/null || wrong "fsck: $(fsck /ec)"
ok "the lost units are reconstructed, and fsck is healthy"
"$python" "$here/native.py" "$HDFS" get got /ec/hadoop
read_back got "hdfs-native reads the reconstructed files"
# Apache's figures are up to ten seconds old.
has_reconstructed() {
  local port; port=$(sed -n 's/.*http.address<\/name><value>\([^<]*\).*/\1/p' "dn$1/hdfs-site.xml")
  curl -s "http://$port/metrics" "http://$port/jmx" | grep -E '(reconstructed_internal_blocks_total|"EcReconstructionTasks" :) [1-9]' > /dev/null
}
# any_has_reconstructed REST: true when a live datanode whose number has this rest modulo 2 has reconstructed an internal block
any_has_reconstructed() {
  local each
  for each in "${!pid[@]}"; do if [ $((each % 2)) = "$1" ] && has_reconstructed "$each"; then return 0; fi; done
  return 1
}
for each in 0 1; do [ "$TARGET" = apache ] || wait_for any_has_reconstructed $each; done
ok "datanodes of ${kinds[0]} and of ${kinds[1]} have reconstructed units"
checks=("debug verifyEC -file /ec/interrupted" "debug verifyEC -file /ec/stopped")
for file in files/[1-9]*; do for by in hadoop rfs native; do checks+=("debug verifyEC -file /ec/$by/${file#files/}"); done; done
same "$(hdfs "${checks[@]}" | grep -c 'All EC block group status: OK')" ${#checks[@]} "hdfs debug verifyEC agrees with every file"
# shellcheck disable=SC2086 # a command line
same "$("$rfs" ${checks[0]})" "$(hdfs "${checks[0]}")" "rfs debug verifyEC prints the same"
