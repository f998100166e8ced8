#!/usr/bin/env bash
# versions.sh VERSION|presto|trino...: the same calls with older and newer clients of Hadoop, over hdfs:// and webhdfs://,
# and with the clients inside Presto (Hadoop 2.7) and Trino (3.4), which have no WebHDFS.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java mvn
for version in "$@"; do hadoop_client "$version" > /dev/null; done
if [ "$TARGET" = rfs ]; then start_with_standby_first; else start_cluster 3; fi
for version in "$@"; do
  roots=("$HDFS")
  [[ $version != [0-9]* ]] || roots+=("webhdfs://${WEB#http://}")
  "$(java_home hadoop "$version")/bin/java" -Xmx300m "${SMALL_JVM[@]}" -cp "$CONF:$(hadoop_client "$version")" "$here/versions/Calls.java" "$version" "${roots[@]}" 2> "$work/java.log" ||
    wrong "Hadoop $version: $(tail -n 30 "$work/java.log")"
done
