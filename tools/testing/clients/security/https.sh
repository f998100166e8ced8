#!/usr/bin/env bash
# HTTPS and Flight in a cluster that `rfs up --secure` has closed: curl, our own commands and pyarrow get in with a
# token, and a certificate is replaced while the daemons run.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need curl openssl
python=$("$clients/venv.sh" web hdfs==2.7.3 requests==2.34.2 fsspec==2027.1.0 pyarrow==27.0.0 duckdb==2.0.1)
UP_OPTIONS="--secure"
start_cluster 2 "rfs.audit.file=$work/audit.log" rfs.http.metrics.anonymous=true
ca=$(describe "d['tls']['ca']") member=$(describe "d['tls']['directory']")
admin() { RFS_TLS_DIRECTORY=$member "$rfs" "$@"; }
alice() { HADOOP_TOKEN_FILE_LOCATION=$work/alice.token "$rfs" "$@"; }
web() { curl -sS --cacert "$ca" "$@"; }
status() { web -o /dev/null -w '%{http_code}' "$@"; }
cd "$work"

admin fs -mkdir -p /user/alice
admin fs -chown alice /user/alice
admin token create alice > /dev/null
token=$("$rfs" token show alice.token --url)
home=$WEB/webhdfs/v1/user/alice
random_bytes 9 > data
web -fL -T data -H "Authorization: Bearer $token" "$home/data?op=CREATE"
same "$(web -fL "$home/data?op=OPEN&delegation=$token" | digest)" "$(digest < data)" "curl writes and reads"
same "$(status "$home/data?op=OPEN&user.name=alice")" 401 "a name is no login"

alice fs -put data "swebhdfs://${WEB#https://}/user/alice/again"
same "$(alice fs -cat "swebhdfs://${WEB#https://}/user/alice/again" | digest)" "$(digest < data)" "rfs fs over swebhdfs://"
alice fsck /user/alice 2> /dev/null | grep 'is HEALTHY' > /dev/null || wrong "rfs fsck"
alice events /user/alice | grep again > /dev/null || wrong "rfs events"
alice meta export /user/alice --format csv | grep again > /dev/null || wrong "rfs meta export"
if "$rfs" fsck / > said 2>&1 || ! grep -q HADOOP_TOKEN_FILE_LOCATION said; then wrong "fsck without a token: $(cat said)"; fi
ok "rfs fsck, events and meta use the token"

"$python" "$here/flight.py" "$DESCRIPTION" "$token"

serial() { openssl s_client -connect "$1" < /dev/null 2> /dev/null | openssl x509 -noout -serial; }
"$rfs" cert "$CLUSTER/tls" renewed,localhost,127.0.0.1 > /dev/null
cp "$CLUSTER"/tls/renewed/tls.* "$member"
has_new() { [ "$(serial "$1")" = "$(openssl x509 -noout -serial -in "$member/tls.crt")" ]; }
for address in $(describe "' '.join(n[k].split('//')[-1] for n in d['namenodes'] + d['datanodes'][:1] for k in ('http', 'flight'))"); do
  wait_for has_new "$address"
done
ok "HTTPS and Flight show a new certificate without a restart"

location=$(web -o /dev/null -w '%{redirect_url}' "$home/data?op=OPEN&delegation=$token")
admin token revoke alice > /dev/null
same "$(status "$home?op=LISTSTATUS&delegation=$token")" 403 "the namenode refuses a cancelled token"
is_refused() { [ "$(status --insecure "$location")" = 403 ]; }
wait_for is_refused
ok "and so does a datanode that has used it before"

web -f "$WEB/metrics" | grep -E '^rfs_failed_logins_total\{protocol="http"\} [1-9]' > /dev/null || wrong "no failed login is counted"
grep -q 'allowed=false.*proto=http' audit.log || wrong "no failed login is in the audit log"
if grep -rlF "$token" audit.log "$CLUSTER/logs"; then wrong "the token is in a log"; fi
ok "failed logins are counted and audited, without the token"

stop_cluster
