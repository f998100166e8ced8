#!/usr/bin/env bash
# OIDC against a real Keycloak, with the clients and the settings of docs/secure/http.md.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java mvn curl openssl "${CHROMIUM:-chromium}"
use_java_for keycloak
# Keycloak writes into its own directory.
cp -r "$(archive_from_maven org.keycloak:keycloak-quarkus-dist:26.7.3:tar.gz)" "$work/keycloak"
cd "$work"
port=$(free_port) admin_port=$(free_port)
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost \
  -keyout provider.key -out provider.crt 2> /dev/null
KC_BOOTSTRAP_ADMIN_USERNAME=admin KC_BOOTSTRAP_ADMIN_PASSWORD=admin JAVA_OPTS_APPEND=-XX:TieredStopAtLevel=1 \
  keycloak/bin/kc.sh start-dev --http-host 127.0.0.1 --http-port "$admin_port" --https-port "$port" \
  --https-certificate-file provider.crt --https-certificate-key-file provider.key > keycloak.log 2>&1 &
keycloak=$!
cleanup() { kill "$keycloak" && wait "$keycloak"; }

export REALM=main SECRET=of-the-console RFS_CA_FILE=$work/trusted.pem
issuer=https://localhost:$port/realms/$REALM
cp provider.crt "$RFS_CA_FILE"
# example_of KEY: the setting with its value in the guide's table
example_of() { echo "$1=$(grep -oP "^\| \`\Q$1\E\` \| \`\K[^\`]+" "$project/docs/secure/http.md")"; }
UP_OPTIONS="--secure --namenodes 3" start_cluster 1 "rfs.oidc.issuer=$issuer" "rfs.oidc.client-secret=$SECRET" \
  "$(example_of rfs.oidc.client-id)" "$(example_of rfs.oidc.device-client-id)" "$(example_of rfs.oidc.groups-claim)"
cat "$(describe "d['tls']['ca']")" >> "$RFS_CA_FILE"
member=$(describe "d['tls']['directory']")
admin() { RFS_TLS_DIRECTORY=$member "$rfs" "$@"; }
admin fs -mkdir /team
echo 'for analysts' | admin fs -put - /team/plan.txt
admin fs -chgrp analysts /team
admin fs -chmod 770 /team

has_started() { kill -0 "$keycloak" || wrong "Keycloak has exited: $(tail keycloak.log)"; curl -sf -o /dev/null "http://127.0.0.1:$admin_port/realms/master"; }
WAIT_S=300 wait_for has_started
kcadm.sh() { KC_OPTS=-XX:TieredStopAtLevel=1 keycloak/bin/kcadm.sh "$@" --config kcadm.json; }
kcadm.sh config credentials --server "http://127.0.0.1:$admin_port" --realm master --user admin --password admin
kcadm.sh create realms -s "realm=$REALM" -s enabled=true
export NAMENODE
NAMENODE=$(describe "next(n['http'] for n in d['namenodes'] if n['state'] == 'standby')")
guide=$(code_of docs/secure/http.md sh Keycloak)
eval "$guide"
ok "the guide's commands register the clients"

NODE_EXTRA_CA_CERTS=$RFS_CA_FILE node "$here/keycloak.mjs" "$issuer" "https://$NAMENODE" "$rfs"

same "$(HADOOP_TOKEN_FILE_LOCATION=ann@example.com.token fs -cat /team/plan.txt)" 'for analysts' "Hadoop reads over hdfs:// as an address with 170 groups"
same "$(HADOOP_TOKEN_FILE_LOCATION=max.token "$rfs" fs -cat /team/plan.txt)" 'for analysts' "rfs reads over hdfs:// with 200 groups"
same "$(HADOOP_TOKEN_FILE_LOCATION=max.token fs -cat "swebhdfs://${WEB#https://}/team/plan.txt")" 'for analysts' "Hadoop reads over swebhdfs:// with 200 groups"
