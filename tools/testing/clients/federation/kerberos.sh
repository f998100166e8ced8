#!/usr/bin/env bash
# Two nameservices with Kerberos: tickets, tokens, SPNEGO and proxy users at both, before and after a move.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$clients/security/kerberized.sh"
(umask 077; openssl rand -hex 32 > "$work/secret")
start_secure rfs 1 "rfs.cluster.secret-file=$work/secret" hadoop.rpc.protection=privacy
rpc=localhost:$(free_port) https=localhost:$(free_port)
"$rfs" namenode --bootstrap -D dfs.nameservice.id=ns2 -D "rfs.federation.root=${HDFS#hdfs://}" -D "dfs.namenode.rpc-address=$rpc" \
  -D "dfs.namenode.https-address=$https" -D "dfs.namenode.name.dir=file://$secure/name2" > "$secure/ns2.log" 2>&1 &
echo $! >> "$secure/pids"
wait_for "$rfs" federation add "$rpc" > /dev/null 2>&1
"$rfs" fs -mkdir /two
"$rfs" fs -chown alice /two
random_bytes 2 > data
want=$(digest < data)
negotiate() { curl -sSL --cacert "$CA" --negotiate -u : "$@"; }

login alice
fs -put data "hdfs://$rpc/two/data"
login hdfs
"$rfs" federation move /two ns2 > /dev/null
login alice
same "$(fs -cat /two/data | digest)" "$want" "Hadoop reads blocks that have moved"
for web in "$WEB" "https://$https"; do
  same "$(negotiate "$web/webhdfs/v1/two/data?op=OPEN" | digest)" "$want" "SPNEGO at $web"
  negotiate "$web/fsck?path=/" | grep 'is HEALTHY' > /dev/null || wrong "fsck at $web"
done
hadoop org.apache.hadoop.security.token.DtUtilShell get "hdfs://$rpc" alice.token > /dev/null
kdestroy
HADOOP_TOKEN_FILE_LOCATION=alice.token fs -mv "hdfs://$rpc/two/data" "hdfs://$rpc/user/alice/data"
ok "a token of the second nameservice renames between the two"
as_alice() { login oozie; negotiate -o /dev/null -w '%{http_code}' "$1/webhdfs/v1/user/alice?op=LISTSTATUS&doas=alice"; }
same "$(as_alice "$WEB") $(as_alice "https://$https")" "200 200" "a proxy user at both"
no_faults

sed -i 's#oozie.users</name><value>alice#oozie.users</name><value>nobody#' "$HADOOP_CONF_DIR/core-site.xml"
login hdfs
"$rfs" dfsadmin -refreshSuperUserGroupsConfiguration > /dev/null
same "$(as_alice "$WEB") $(as_alice "https://$https")" "403 403" "a proxy user that was removed is refused at both"
