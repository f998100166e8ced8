#!/usr/bin/env bash
# All daemons get new keys and lose their old ones, while clients and the datanode still have tickets for the old ones.
. "$(dirname "$0")/../lib.sh"
. "$here/kerberized.sh"
start_secure "$TARGET" 1
"$rfs" fsck / > /dev/null
new_keytab service {hdfs,dn,HTTP}/localhost
same "$("$rfs" fs -stat %u /user/alice)" alice "RPC replaces a refused ticket"
"$rfs" fsck / > /dev/null
ok "SPNEGO replaces a refused ticket"
same "$(fs -stat %u /user/alice)" alice "Hadoop can still use the ticket cache"
[ "$TARGET" = rfs ] || exit 0

# The first process is the KDC.
namenode=$(sed -n 2p "$secure/pids")
kill -9 "$namenode"
is_down() { ! is_listening "${HDFS##*:}"; }
wait_for is_down
"$rfs" namenode >> "$secure/nn.log" 2>&1 & echo $! >> "$secure/pids"
is_live() { [[ $("$rfs" dfsadmin -report 2>&1) == *'Live datanodes (1)'* ]]; }
wait_for is_live
ok "the datanode returns to a restarted namenode"
no_faults
