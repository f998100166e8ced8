#!/usr/bin/env bash
# A certificate comes close to its expiry, and is renewed. A real Prometheus has the project's alerts.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need prometheus
issue=(openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout "$work/server.pem" -out "$work/server.pem" -days)
"${issue[@]}" 31 2> /dev/null
UP_OPTIONS="--no-flight --namenodes 3" start_cluster 1 dfs.http.policy=HTTP_AND_HTTPS ssl.server.keystore.{type=pem,location="$work/server.pem"} \
  {dfs.namenode.https-address,dfs.datanode.https.address}=127.0.0.1:0
PYTHONDONTWRITEBYTECODE=1 python3 "$here/certificates.py" "$project" "$work" "$DESCRIPTION" "${issue[@]}"
