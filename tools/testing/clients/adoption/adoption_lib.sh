# For the scripts that move a cluster between Apache HDFS and rfs. The functions use the cluster of $CONF.
need java javac

# The settings that Workload.java asks for.
workload_settings=(dfs.namenode.fs-limits.min-block-size=16 dfs.heartbeat.interval=1 dfs.namenode.acls.enabled=true)

adoption_tool() {
  [ -d "$work/classes" ] || javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp "$(jars)" -d "$work/classes" "$clients"/adoption/{Workload,Dump}.java 2> >(grep -v '^Note' >&2)
  java -Xmx400m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dfile.encoding=UTF-8 ${KRB5_CONFIG:+"-Djava.security.krb5.conf=$KRB5_CONFIG"} \
    -cp "$work/classes:$(jars)" "$@"
}

# workload SEED N [KIND...] | workload thaw: see Workload.java
workload() { adoption_tool Workload "$@"; }

# dump [old|closed|exported...]: see Dump.java
dump() { adoption_tool Dump "$@"; }

# facts [old]: the sorted dump without what a restart may change. Apache counts quotas anew at each start, and then takes equal
# attributes for different ones. The time of a directory in one of its snapshots may go on changing, and its diff between two
# snapshots names renames that happened after both.
facts() { dump "$@" | grep -vE '^(usage|modified|diff) |^times .*/\.snapshot/.*, 0\]$' | LC_ALL=C sort; }
