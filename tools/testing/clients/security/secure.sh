#!/usr/bin/env bash
# A cluster that `rfs up --secure` has closed, without Kerberos: tokens let Hadoop's unmodified shell in, also after a
# failover, and an intruder gets nothing from any port.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
UP_OPTIONS="--secure --namenodes 3"
start_cluster 3 "rfs.audit.file=$work/audit.log"
ca=$(describe "d['tls']['ca']") member=$(describe "d['tls']['directory']")
admin() { RFS_TLS_DIRECTORY=$member "$rfs" "$@"; }
as() { HADOOP_TOKEN_FILE_LOCATION=$work/$1.token "${@:2}"; }
cd "$work"

admin fs -mkdir -p /user/alice
admin fs -chown alice /user/alice
admin fs -chmod 700 /user/alice
for user in alice bob; do admin token create $user > /dev/null; done
{ echo 'a sentence in plain text'; random_bytes 5; } > data
as alice fs -put data /user/alice/data
same "$(as alice "$rfs" fs -cat /user/alice/data | digest)" "$(digest < data)" "Hadoop writes with a token, and rfs reads"
refused "a token is no key to the files of others" 'Permission denied: user=bob' as bob "$rfs" fs -cat /user/alice/data
refused "the certificate does not override a token" 'Permission denied: user=bob' as bob admin fs -cat /user/alice/data
same "$(admin token list | awk '{ print $2 }' | xargs)" "OWNER alice bob" "a superuser lists all tokens"
refused "a token makes no further token" 'with a token cannot obtain another token' as bob "$rfs" token create
refused "Hadoop without a token is refused" 'SIMPLE authentication is not enabled' fs -ls /
refused "rfs without a token is told what to do" 'token' "$rfs" fs -ls /
"$rfs" cert other intruder > /dev/null
refused "a certificate of another CA is refused" 'certificate' env RFS_TLS_DIRECTORY=other/intruder "$rfs" fs -ls /
python3 "$here/intruder.py" "$DESCRIPTION" "$(id -un)"

leader=$(describe "[n['pid'] for n in d['namenodes'] if n['state'] == 'active'][0]")
kill -9 "$leader"
same "$(as alice fs -cat "s${HDFS/hdfs/webhdfs}/user/alice/data" | digest)" "$(digest < data)" "the token works after a failover, over swebhdfs://"
as alice "$rfs" fs -put data /user/alice/again

secret=$("$rfs" token show alice.token --url)
admin token revoke alice > /dev/null
refused "a revoked token is refused" 'cancelled' as alice "$rfs" fs -ls /
as bob "$rfs" fs -ls / > /dev/null
as bob "$rfs" token cancel > /dev/null
refused "a cancelled token is refused" 'cancelled' as bob "$rfs" fs -ls /

grep -q 'ugi=alice (auth:TOKEN).*cmd=create' audit.log || wrong "the audit log does not say how alice was proven"
if grep -rlF -e "$secret" -e "$(cat "$CLUSTER/cluster-secret")" audit.log "$CLUSTER/logs"; then wrong "a secret is in a log"; fi
ok "the audit log names the proof, and no log has a secret"
admin doctor > ./doctor || { cat doctor >&2; wrong "rfs doctor"; }
ok "rfs doctor finds no error"
