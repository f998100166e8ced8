# The Flink job of flink/Numbers.java, for the cluster $HDFS. Scripts call these functions in $work.
NUMBER_COUNT=300000
flink=

# start_flink VERSION [FILE]: starts the job, whose standard output goes to flink.out
start_flink() {
  local cache=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/flink-$1 jdk
  jdk=$(java_home flink "$1")
  [ -d "$cache/lib" ] || {
    mkdir -p "$cache"
    maven -f "$clients/hadoop/flink/pom.xml" -Dflink="$1" dependency:copy-dependencies -DoutputDirectory="$cache/new"
    mv "$cache/new" "$cache/lib"
  }
  "$jdk/bin/javac" -cp "$cache/lib/*" -d flink-classes "$clients/hadoop/flink/Numbers.java"
  "$jdk/bin/java" -Xmx1g -XX:TieredStopAtLevel=1 -cp "flink-classes:$cache/lib/*:$(jars)" Numbers "$HDFS/flink" $NUMBER_COUNT "${@:2}" \
    2> flink.log > flink.out &
  flink=$!
}

# check_flink VERSION: waits for the end of the job, and checks its output
check_flink() {
  wait "$flink" || { grep -E "Exception|Caused" flink.log | head -20 >&2; wrong "Flink $1"; }
  flink=
  "$rfs" fs -cat '/flink/out/*/part-*' | sort -n > seen
  same "$(uniq seen | wc -l) $(wc -l < seen) $(tail -n 1 seen)" "$NUMBER_COUNT $NUMBER_COUNT $((NUMBER_COUNT - 1))" \
    "Flink $1: each number is there once"
}
