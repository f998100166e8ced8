#!/usr/bin/env bash
# transfers.sh [secure]: the higher layers of the SDKs at their defaults, on the sizes and keys of transfers.json.
# With secure the gateway has TLS, over which the SDKs frame and sign bodies differently.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
python=$("$clients/venv.sh" s3-transfers boto3==1.45.15 awscrt==0.38.3 obstore==0.12.1)
libraries=$(from_npm @aws-sdk/{client-s3,lib-storage,s3-request-presigner}@3.1203.0)
[ -z "${1:-}" ] || UP_OPTIONS=--secure
start_s3 1
if [ -n "${1:-}" ]; then
  AWS_CA_BUNDLE=$(describe "d['tls']['ca']")
  export AWS_CA_BUNDLE NODE_EXTRA_CA_CERTS=$AWS_CA_BUNDLE
fi
random_bytes 17 > content
failed=
"$python" "$here/transfers.py" "$here/transfers.json" content || failed+=" transfers.py"
node "$here/transfers.mjs" "$libraries" "$here/transfers.json" content || failed+=" transfers.mjs"
[ -z "$failed" ] || wrong "checks have failed in$failed"
