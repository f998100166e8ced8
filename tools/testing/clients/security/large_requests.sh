#!/usr/bin/env bash
# large_requests.sh simple|authentication|integrity|privacy: the largest requests of Hadoop's datanode and client pass the
# limits of the RPC port, without Kerberos or with this protection.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
settings=(dfs.replication=1 dfs.namenode.fs-limits.max-xattr-size=32768)
send() { hadoop "$here/LargeRequests.java" "$1" 2> "$work/java.log" || { tail -n 20 "$work/java.log" | cut -c1-300 >&2; wrong "$1"; }; }

if [ "$1" = simple ]; then
  start_cluster 1 "${settings[@]}"
  send user
else
  source "$here/kerberized.sh"
  start_secure rfs 1 "hadoop.rpc.protection=$1" "${settings[@]}"
  login alice
  send user
  kinit -kt "$secure/service.keytab" dn/localhost
fi
send datanode
