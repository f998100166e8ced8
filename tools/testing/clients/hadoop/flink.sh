#!/usr/bin/env bash
# flink.sh VERSION: a Flink job writes files and checkpoints, while the leader of three namenodes is killed again and
# again. The job itself breaks too, and continues from its checkpoints. In the end, each number must be there once.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
version=$1
count=300000
cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/flink-$version
[ -d "$cache/lib" ] || {
  mkdir -p "$cache"
  maven -f "$here/flink/pom.xml" -Dflink="$version" dependency:copy-dependencies -DoutputDirectory="$cache/new"
  mv "$cache/new" "$cache/lib"
}
UP_OPTIONS="--namenodes 3"
start_cluster 3
cd "$work"
javac -cp "$cache/lib/*" -d classes "$here/flink/Numbers.java"
start_killer "$work/said"
java -Xmx1g -XX:TieredStopAtLevel=1 -cp "classes:$cache/lib/*:$(jars)" Numbers "$HDFS/flink" "$count" 2> flink.log > said &
wait $! || { grep -E "Exception|Caused" flink.log | head -20 >&2; wrong "Flink $version"; }
[ -s killed ] || { cat killer.log >&2; wrong "no leader was killed"; }
"$rfs" fs -cat '/flink/out/*/part-*' | sort -n > seen
same "$(uniq seen | wc -l) $(wc -l < seen) $(tail -n 1 seen)" "$count $count $((count - 1))" "Flink $version: each number is there once"
same "$(sort -u said | wc -l) attempts" "3 attempts" "the job broke twice, while leaders were killed $(wc -l < killed) times"
