#!/usr/bin/env bash
# A gateway in a cluster with Kerberos. Users make their own keys.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$clients/security/kerberized.sh"
source "$here/s3_lib.sh"
cleanup() { kill "${gateways[@]}" 2> /dev/null; stop_secure; }
start_secure rfs 1 rfs.s3.bucket.home=/user/alice
keytab=(-D "rfs.s3.keytab.file=$secure/service.keytab")
refused "a gateway that is no superuser does not start" 'Run the gateway as a superuser' \
  "$rfs" s3 "${keytab[@]}" -D rfs.s3.kerberos.principal=dn/localhost@EXAMPLE.TEST
start_gateway "${keytab[@]}" -D rfs.s3.kerberos.principal=hdfs/localhost@EXAMPLE.TEST

# as_user USER: logs in, and makes a key
as_user() { login "$1"; eval "$("$rfs" s3 key create | grep export)"; }
s3() { signed_curl "https://localhost:$GATEWAY/$1" "${@:2}"; }
random_bytes 3 > data
as_user alice
alices=$AWS_ACCESS_KEY_ID
s3 home/data -T data
same "$(s3 home/data | digest) $("$rfs" fs -stat %u /user/alice/data)" "$(digest < data) alice" "alice writes and reads with her own key"
as_user bob
refused "bob cannot read her object" AccessDenied s3 home/data
refused "nor make a key for her" 'Superuser privilege' "$rfs" s3 key create alice
refused "nor revoke hers" 'may not revoke' "$rfs" s3 key revoke "$alices"
login hdfs
"$rfs" token revoke bob > /dev/null
is_revoked() { { s3 home/data 2>&1 || true; } | grep InvalidAccessKeyId > /dev/null; }
wait_for is_revoked
ok "rfs token revoke ends his key"
no_faults
