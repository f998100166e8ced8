#!/usr/bin/env bash
# MapReduce on a Kerberized YARN. Delegation tokens must be renewed every 30 s, so the job only ends well if the
# ResourceManager renews them. It cancels them afterwards.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$clients/security/kerberized.sh"
source "$here/yarn_lib.sh"
use_libhadoop
start_secure "$TARGET" 1 dfs.namenode.delegation.token.renew-interval=30000 "rfs.audit.file=$work/audit.log"
cleanup() { stop_yarn; stop_secure; }

# Containers run as the user of this script, and a secure NodeManager reads only files of the job's own user.
me=$(id -un)
for principal in yarn/localhost "$me"; do
  kadmin.local -q "addprinc -randkey $principal"
  kadmin.local -q "ktadd -k $secure/${principal%/*}.keytab $principal"
done > /dev/null 2>&1
"$rfs" fs -mkdir -p "/user/$me" /logs /history
"$rfs" fs -chown "$me" "/user/$me"
"$rfs" fs -chown yarn /logs
"$rfs" fs -chmod 1777 /logs /history

JAVA_SETTINGS="-Djava.security.krb5.conf=$KRB5_CONFIG -Djava.library.path=$LD_LIBRARY_PATH"
# shellcheck disable=SC2046 # a list of settings
configure_yarn localhost $(addresses localhost yarn.nodemanager.{,localizer.,webapp.}) \
  yarn.{resource,node}manager.{principal=yarn/localhost@EXAMPLE.TEST,"keytab=$secure/yarn.keytab"} \
  yarn.nodemanager.{"local-dirs=$work/local","log-dirs=$work/log"} yarn.nm.liveness-monitor.expiry-interval-ms=40000 \
  yarn.resourcemanager.delayed.delegation-token.removal-interval-ms=2000
for daemon in resourcemanager.ResourceManager nodemanager.NodeManager; do
  KRB5CCNAME=FILE:$work/none yarn_java org.apache.hadoop.yarn.server.$daemon >> yarn.log 2>&1 &
  yarn_pids+=($!)
done
await_node_managers 1

login "$me"
echo one two two | "$rfs" fs -put - words
# There is no history server.
count_words -D mapreduce.jobhistory.address= words counted
same "$("$rfs" fs -cat 'counted/part*' | xargs)" "one 1 two 2" "MapReduce on a Kerberized YARN counts words"
has_logs() { "$rfs" fs -ls -R "/logs/$me" 2> /dev/null | grep 'localhost_[0-9]*$' > /dev/null; }
wait_for has_logs
ok "the logs are aggregated with the job's token"
wait_for grep -q cmd=cancelDelegationToken audit.log
grep -q cmd=renewDelegationToken audit.log || wrong "no token was renewed"
ok "the ResourceManager has renewed the job's token, and cancelled it"
no_faults
