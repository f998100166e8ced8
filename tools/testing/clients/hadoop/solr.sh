#!/usr/bin/env bash
# Solr 8 keeps its index, its lock and its transaction log in rfs. Its process ends without a commit. The next one must
# find every document, for which it recovers the lease of the log and replays it.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java mvn
use_java_for solr 8.11.4
jars=$(with_dependencies org.apache.solr:solr-core:8.11.4)
start_with_standby_first
cp -r "$here/solr" "$work"
solr() {
  java -Xmx500m "${SMALL_JVM[@]}" '-Dsolr.allowPaths=*' "-Dsolr.hdfs.home=$HDFS/solr" "-Dsolr.hdfs.confdir=$CONF" -cp "$jars" \
    "$here/solr/Index.java" "$work/solr" "$1" 2> "$work/solr.log" || wrong "Solr, $1: $(tail -n 20 "$work/solr.log")"
}
solr write
ok "Solr writes, commits and merges"
# Solr never removes the lock of a crashed process (SOLR-8335).
"$rfs" fs -rm -skipTrash /solr/core/data/index/write.lock > /dev/null
same "$(solr count)" 550 "Solr has all documents after a crash"
