#!/usr/bin/env bash
# OIDC against npm's oidc-provider: the console in Chromium, `rfs login`, and bearer tokens for WebHDFS and Flight.
# With KEEP=1, pictures of the login page stay in the directory that is named at the end.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need curl "${CHROMIUM:-chromium}"
packages=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/oidc-provider
[ -d "$packages/node_modules/oidc-provider" ] ||
  { mkdir -p "$packages" && npm install --prefix "$packages" --ignore-scripts --no-audit --no-fund oidc-provider@8.8.1 >&2; }
python=$("$clients/venv.sh" web hdfs==2.7.3 requests==2.34.2 fsspec==2027.1.0 pyarrow==27.0.0 duckdb==2.0.1)
port=$(free_port)
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout "$work/provider.pem" -out "$work/provider.pem" 2> /dev/null
# The daemons get the provider's certificate after their start.
export RFS_CA_FILE=$work/trusted.pem
cp /etc/ssl/certs/ca-certificates.crt "$RFS_CA_FILE"
UP_OPTIONS="--secure --namenodes 3"
start_cluster 1 "rfs.oidc.issuer=https://localhost:$port" rfs.oidc.client-id=console rfs.oidc.client-secret=of-the-console \
  rfs.oidc.device-client-id=cli rfs.oidc.groups-claim=groups "rfs.audit.file=$work/audit.log"
# shellcheck disable=SC2046 # a list of URLs
node "$here/oidc_provider.mjs" "$packages" "$work/provider.pem" "$port" $(describe "' '.join('https://' + n['http'] for n in d['namenodes'])") > "$work/provider.log" 2>&1 &
provider=$!
cleanup() { kill "$provider"; }
ca=$(describe "d['tls']['ca']") member=$(describe "d['tls']['directory']")
admin() { RFS_TLS_DIRECTORY=$member "$rfs" "$@"; }
cd "$work"
cat "$ca" provider.pem > "$RFS_CA_FILE"

admin fs -mkdir -p /team /user/alice
echo 'for analysts' | admin fs -put - /team/plan.txt
admin fs -chown alice /user/alice
admin fs -chgrp analysts /team
admin fs -chmod 770 /team
admin token create bob > /dev/null
wait_for curl -sf -o /dev/null --cacert provider.pem "https://localhost:$port/.well-known/openid-configuration"
NODE_EXTRA_CA_CERTS=provider.pem node "$here/oidc.mjs" "$DESCRIPTION" "$rfs" "$("$rfs" token show bob.token --url)" "$work"

same "$(HADOOP_TOKEN_FILE_LOCATION=alice.token fs -cat /team/plan.txt)" 'for analysts' "Hadoop reads over hdfs:// with the token and its groups"
jwt=$(cat jwt)
same "$(curl -fsSL --cacert "$ca" -H "Authorization: Bearer $jwt" "$WEB/webhdfs/v1/team/plan.txt?op=OPEN")" 'for analysts' "curl reads with a JWT"
"$python" "$here/flight.py" "$DESCRIPTION" "$jwt"
grep -q 'ugi=alice (auth:OIDC)' audit.log || wrong "the audit log does not say how alice was proven"
curl -fsS --cacert "$ca" -H "Authorization: Bearer $jwt" "$WEB/conf" > conf
if grep -rlF -e "$jwt" -e of-the-console conf audit.log "$CLUSTER/logs"; then wrong "a secret is shown"; fi
ok "no log and no page has a secret"
