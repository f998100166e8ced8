#!/usr/bin/env bash
# renewal.sh keytab|certificate: a cluster with Kerberos and all gateways serves clients for more than three lifetimes of its
# certificates, tickets, cookies and token keys, and through a failover. CAs and keytabs are replaced too. No call may fail.
# The argument says how the daemons and the mirror log in. With `keytab`, HTTPS uses a PKCS12 keystore.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kerberized.sh"
source "$clients/s3/s3_lib.sh"
source "$clients/mount/mount_lib.sh"
python=$("$clients/venv.sh" web hdfs==2.7.3 requests==2.34.2 fsspec==2027.1.0 pyarrow==27.0.0 duckdb==2.0.1)
mode=$1 lifetime=60 secure=$work/secure kms=$(free_port) flight=$(free_port) mirror=$(free_port)
cleanup() { fusermount3 -u -z -q "$work/mount"; jobs -p | xargs -r kill; stop_secure; }
declare -A loads
# load NAME COMMAND...: starts a command that must succeed, and that ends when the file `stop` exists
load() { "${@:2}" > "$work/$1.load" 2>&1 & loads[$1]=$!; }
repeat() { until [ -e stop ]; do "$@"; sleep 1; done; }

(cd "$project" && NAMENODES=3 TICKET_LIFETIME=${lifetime}s "$compat/secure.sh" up none "$secure" 2 \
  dfs.datanode.kerberos.principal=dn/localhost@EXAMPLE.TEST hadoop.proxyuser.{dn,hdfs}.{users,hosts}='*' \
  "hadoop.security.key.provider.path=kms://https@localhost:$kms/kms" dfs.blocksize=1m dfs.encrypt.data.transfer=true \
  dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding rfs.s3.bucket.home=/user/alice \
  "rfs.s3.keytab.file=$secure/service.keytab" rfs.s3.kerberos.principal=hdfs/localhost@EXAMPLE.TEST \
  {dfs.namenode.delegation.key.update-interval,dfs.block.access.{key.update.interval,token.lifetime}}=$((lifetime / 2))s \
  hadoop.http.authentication.token.validity=$((lifetime / 2)))
source "$secure/env"
export KRB5_KDC_PROFILE=$secure/kdc.conf KRB5RCACHEDIR=$secure
cd "$work"
CA=$work/tls/ca.crt
load certificates node "$here/renewal_certificates.mjs" $lifetime
wait_for test -e tls/server.p12
for conf in "$secure"/conf*; do
  hadoop_xml "ssl.client.truststore.location=$CA" > "$conf/ssl-client.xml"
  hadoop_xml ssl.server.keystore.{location="$work/tls/server.p12",password=secret,type=pkcs12} > "$conf/ssl-server.xml"
  [ "$mode" = keytab ] || rm "$conf/ssl-server.xml"
done

as_member() { if [ "$mode" = keytab ]; then "$@"; else RFS_TLS_DIRECTORY=$work/tls "$@"; fi; }
# with_keytab USER CACHE COMMAND...: the Kerberos library gets and replaces the tickets of the command
with_keytab() { KRB5_CLIENT_KTNAME=$secure/$1.keytab KRB5CCNAME=FILE:$work/$2.tickets "${@:3}"; }
admin() { with_keytab hdfs admin "$rfs" "$@"; }
# daemon NAME CONF ARGUMENT...
daemon() { HADOOP_CONF_DIR=$secure/$2 "$rfs" "${@:3}" > "$secure/$1.log" 2>&1 & echo $! | tee "$secure/$1.pid" >> "$secure/pids"; disown; }
is_whole() {
  [ "$(admin haadmin -status --json | grep -oE '"votes": *true|"state": *"(active|standby)"' | wc -l)" = 6 ] &&
    [[ $(admin dfsadmin -report) == *'Live datanodes (2)'* ]]
} 2> /dev/null
hadoop_xml hadoop.kms.acl.CREATE=hdfs > acls.xml
as_member daemon nn1 conf-nn1 namenode --bootstrap
for id in nn2 nn3; do as_member daemon $id conf-$id namenode; done
as_member daemon dn1 conf1 datanode -D "rfs.flight.address=localhost:$flight"
as_member daemon dn2 conf2 datanode
as_member daemon kms conf kms --dir kms --secret-file secret --acls acls.xml --host 127.0.0.1 --port "$kms"
wait_for is_whole
wait_for is_listening "$kms"
admin key create sales > /dev/null
admin fs -mkdir -p /user/alice/{zone,mirrored}
admin fs -chown -R alice /user/alice
admin crypto -createZone -keyName sales -path /user/alice/zone > /dev/null
admin token create alice > /dev/null
admin token create bob --lifetime ${lifetime}s > /dev/null
token=$("$rfs" token show alice.token --url)
eval "$(admin s3 key create alice | grep export)"
as_member start_gateway
with_keytab alice mount start_mount mount /user/alice
date > mount/mirrored/dates
HADOOP_USER_NAME=hdfs as_member with_keytab hdfs mirror daemon mirror conf mirror --interval 10s --metrics "127.0.0.1:$mirror" /user/alice/mirrored /copy

web() { curl -sS --fail-with-body --cacert "$CA" "$@"; }
# redirect METHOD PATH_AND_QUERY: where the namenode sends alice
redirect() { login alice; web --negotiate -u : -X "$1" -w '%{redirect_url}' "$WEB/webhdfs/v1/user/alice/$2"; }
random_bytes 64 | tee large > mount/large
head -c 20000 large > data
through_s3() { signed_curl "https://localhost:$GATEWAY/home/zone/s3" -T data; signed_curl "https://localhost:$GATEWAY/home/zone/s3" | cmp - data; }
through_mount() { cp data mount/zone/mounted; cmp data mount/zone/mounted; date >> mount/mirrored/dates; }
long_upload() { repeat cat data | tee uploaded | web -T - "$1"; }
long_download() { web "$1" | { until [ -e stop ]; do head -c 100000; sleep 1; done; cat; } | cmp - large; }
upload=$(redirect PUT 'upload?op=CREATE')
download=$(redirect GET 'large?op=OPEN')
load s3 repeat through_s3
load mount repeat through_mount
load upload long_upload "$upload"
load download long_download "$download"
load flight "$python" "$here/renewal_flight.py" "$flight" "$CA" "$token"
as_member load client node "$here/renewal_client.mjs" "$secure/alice.keytab"

for round in 1 2 3; do
  sleep $lifetime & timer=$!
  new_keytab service {hdfs,dn,HTTP}/localhost
  new_keytab alice alice
  [ $round != 3 ] || { as_member fail_over; wait_for is_whole; }
  web -T data "$(redirect PUT "zone/web$round?op=CREATE")"
  web "$(redirect GET "zone/web$round?op=OPEN")" | cmp - data
  fs -put data /user/alice/hadoop$round
  wait $timer
  ok "lifetime $round"
done

admin fs -put data /user/alice/mirrored/last
wait_for admin fs -test -e /copy/last
same "$(curl -sS "127.0.0.1:$mirror/metrics" | grep ^rfs_mirror_failed)" 'rfs_mirror_failed_rounds_total 0' "no round of the mirror has failed"
touch stop
for name in "${!loads[@]}"; do
  wait "${loads[$name]}" || wrong "$name: $(tail -n 20 "$name.load")"
  ok "$name: no failure"
done
same "$(digest < mount/upload)" "$(digest < uploaded)" "the long upload is complete"
refused "a token does not outlive its lifetime" 'expired|found in cache' env HADOOP_TOKEN_FILE_LOCATION=bob.token "$rfs" fs -ls /
web -o /dev/null "$download&length=1"
admin token revoke alice > /dev/null
is_revoked() { [[ $(web "$download&length=0" 2>&1) == *InvalidToken* ]]; }
wait_for is_revoked
ok "a revocation ends the token of a redirect"
no_faults
no_bugs
