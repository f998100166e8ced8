#!/usr/bin/env bash
# Hadoop's DistCp between Apache HDFS and rfs, in both directions: a tree, the changes since then, attributes, and
# checksums, which must be the same in both filesystems.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
jar=$(from_maven org.apache.hadoop:hadoop-distcp:3.4.3)

apache=$work/apache
cleanup() { "$compat/apache.sh" down "$apache"; }
beside=$("$compat/apache.sh" up "$apache" 1 dfs.replication=1)
beside=$(sed 's/.*hdfs=\(hdfs:[^ ]*\).*/\1/' <<< "$beside")
start_cluster 3 dfs.replication=2
source "$here/shared_shell_lib.sh"
classpath=$(jars):$jar

distcp() {
  (cd "$work" && java -Xmx600m -cp "$classpath" org.apache.hadoop.tools.DistCp -Dhadoop.tmp.dir="$work/tmp" "$@") > "$work/distcp.log" 2>&1 ||
    { tail -n 40 "$work/distcp.log" >&2; wrong "distcp $*"; }
}

# told DIRECTORY: every path below it with mode, owner, group, length and time, and the checksum of every file
told() {
  fs -ls -R "$1" | awk '{ $2 = ""; print }' | sed "s#$1##"
  fs -checksum "$1/*/*" | sed "s#$1##"
}

mkdir -p "$work/tree/"{one,two,nothing}
random_bytes 5 > "$work/tree/one/large"
: > "$work/tree/one/empty"
for i in $(seq 20); do echo "$i" > "$work/tree/two/$i"; done
fs -Ddfs.blocksize=1048576 -put "$work/tree" "$beside/tree"
fs -chmod 700 "$beside/tree/one"
fs -chown ann:staff "$beside/tree/two/7"
wanted=$(told "$beside/tree")

distcp -pbugpct "$beside/tree" "$HDFS/tree"
same "$(told "$HDFS/tree")" "$wanted" "DistCp from Apache HDFS: names, attributes, checksums"

distcp -pbugpct "$HDFS/tree" "$beside/back"
same "$(told "$beside/back")" "$wanted" "DistCp back to Apache HDFS"

snapshot() { # DIRECTORY NAME
  fs -createSnapshot "$1" "$2" > /dev/null
}
allow() { hadoop org.apache.hadoop.hdfs.tools.DFSAdmin -fs "$1" -allowSnapshot /tree > /dev/null; }
allow "$HDFS"; allow "$beside"
snapshot "$HDFS/tree" s1; snapshot "$beside/tree" s1
fs -mv "$HDFS/tree/two" "$HDFS/tree/three"
fs -rm -skipTrash "$HDFS/tree/one/large" "$HDFS/tree/three/8" > /dev/null
fs -appendToFile "$work/tree/two/9" "$HDFS/tree/three/3"
fs -mkdir "$HDFS/tree/new"
fs -put "$work/tree/two/10" "$HDFS/tree/new"
snapshot "$HDFS/tree" s2
distcp -pbugpct -update -diff s1 s2 "$HDFS/tree" "$beside/tree"
same "$(told "$beside/tree")" "$(told "$HDFS/tree")" "DistCp of the difference between two snapshots, to Apache HDFS"

# The same in the other direction. Both trees are equal now.
snapshot "$beside/tree" s2
fs -mv "$beside/tree/three/1" "$beside/tree/one/1"
fs -rm -r -skipTrash "$beside/tree/new" > /dev/null
fs -appendToFile "$work/tree/two/9" "$beside/tree/three/4"
snapshot "$beside/tree" s3
distcp -pbugpct -update -diff s2 s3 "$beside/tree" "$HDFS/tree"
same "$(told "$HDFS/tree")" "$(told "$beside/tree")" "DistCp of the difference between two snapshots, to rfs"
