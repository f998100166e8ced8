#!/usr/bin/env bash
# Runs Apache Hadoop's own test classes against rfs. In each class as many tests must pass as with Apache HDFS.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$project"
[ -z "${storage[*]}" ] || export RFS_NAMENODE=$clients/storage/namenode.sh MARKED=$work/marked
[ -z "${store[*]}" ] || RFS_NAMENODE="$clients/stores/namenode.sh -D ${store[*]}"
[ -z "${FEDERATION:-}" ] || export RFS_NAMENODE=$clients/federation/namenode.sh RFS_DATANODE=$clients/federation/datanode.sh
export RFS_NAMENODE=${RFS_NAMENODE:-$rfs namenode}
if [[ ${1:-} = table-* ]]; then
  # Some tests give the daemons a Java class that invents groups. Their configuration also lists these groups.
  groups='-D hadoop.security.group.mapping=org.apache.hadoop.security.ShellBasedUnixGroupsMapping'
  export RFS_NAMENODE="$RFS_NAMENODE $groups" RFS_DATANODE="${RFS_DATANODE:-$rfs datanode} $groups"
fi
list=$compat/classes/${1:-first.txt}
case ${1:-} in short-circuit.txt | caching.txt) use_libhadoop;; esac
RFS_COMPAT_DIR=$work/compat "$compat/check.sh" "$TARGET" "$list" | tee "$work/compat.out" || wrong "$(tail -1 "$work/compat.out")"
[ -z "${storage[*]}" ] || [ -s "$MARKED" ] || wrong "no cluster has got the storage settings"
ok "Apache's test classes: $(tail -1 "$work/compat.out")"
