#!/usr/bin/env bash
# rfs kms in a cluster that `rfs up --secure` has closed: the token of a user is their login at the KMS too.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/kms_lib.sh"
UP_OPTIONS=--secure
start_cluster_with_kms rfs 1
ca=$(describe "d['tls']['ca']") member=$(describe "d['tls']['directory']")
admin() { RFS_TLS_DIRECTORY=$member "$rfs" "$@"; }
as() { HADOOP_TOKEN_FILE_LOCATION=$work/$1.token "${@:2}"; }
kms=https://${KMS#*@}/v1
cd "$work"

xml key.acl.sales.DECRYPT_EEK=alice > "$CLUSTER/kms/kms-acls.xml"
admin key create sales > /dev/null
admin fs -mkdir /zone
admin fs -chmod 777 /zone
admin crypto -createZone -keyName sales -path /zone > /dev/null
for user in alice bob; do admin token create $user > /dev/null; done
random_bytes 1 > data
as alice fs -put data /zone/data
same "$(as alice "$rfs" fs -cat /zone/data | digest)" "$(digest < data)" "Hadoop writes with nothing but a token of the namenode, and rfs reads"
token=$("$rfs" token show alice.token --url)
same "$(curl -sSfL --cacert "$ca" "$WEB/webhdfs/v1/zone/data?op=OPEN&delegation=$token" | digest)" "$(digest < data)" "a datanode decrypts for that token"
refused "the ACL of the key holds for another user" 'User \[bob\] is not authorized' as bob "$rfs" fs -cat /zone/data
refused "and for a datanode that acts for them" 'User \[bob\] is not authorized' \
  curl -sS --fail-with-body -L --cacert "$ca" "$WEB/webhdfs/v1/zone/data?op=OPEN&delegation=$("$rfs" token show bob.token --url)"
refused "the administrator cannot decrypt" "not allowed to do 'DECRYPT_EEK'" admin fs -cat /zone/data
refused "a user cannot delete a key" "not allowed to do 'DELETE_KEY'" as alice "$rfs" key delete sales -f
status() { curl -s -o /dev/null -w '%{http_code}' --cacert "$ca" "$@"; }
same "$(status "$kms/keys/names?user.name=alice") $(status -b 'hadoop.auth="u=alice&p=alice&t=simple"' "$kms/keys/names")" "401 401" "a name is no login"
forged=${token:0:60}$(tr 'A-Za-z0-9_-' 'B-Za-z0-9_\-A' <<< "${token:60:1}")${token:61}
same "$(status "$kms/keys/names?delegation=$forged")" 403 "a changed token is refused"
same "$(status "$kms/keys/names?delegation=$token&doAs=bob") $(status "$kms/?op=GETDELEGATIONTOKEN&delegation=$token")" "403 403" "a token gives no other name, and no other token"
admin token revoke alice > /dev/null
is_revoked() { [ "$(status "$kms/keys/names?delegation=$token")" = 403 ]; }
wait_for is_revoked
ok "a revoked token stops working at the KMS"
refused "an open KMS does not start beside this cluster" 'is secure' timeout 60 "$rfs" kms --dir open --secret-file open-secret --host 127.0.0.1 --port 0 \
  -D dfs.http.policy=HTTP_ONLY
grep -q 'OK\[op=DECRYPT_EEK, key=sales@0, user=alice, auth=TOKEN' "$CLUSTER/kms/kms-audit.log" || wrong "the audit log of the KMS"
if grep -rlF -e "$token" -e "$(cat "$CLUSTER/kms-secret")" "$CLUSTER/kms/kms-audit.log" "$CLUSTER/logs"; then wrong "a secret is in a log"; fi
ok "the audit log of the KMS names the proof, and no log has a secret"
