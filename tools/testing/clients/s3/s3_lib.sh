# What the scripts about the S3 gateway share. They source this file after lib.sh.
export PYTHONDONTWRITEBYTECODE=1

# start_s3 DATANODES [NAME=VALUE...]: like start_cluster, with a gateway. Sets the variables of AWS for its superuser.
start_s3() {
  UP_OPTIONS="--s3 --no-flight ${UP_OPTIONS:-}" start_cluster "$@"
  read -r AWS_ENDPOINT_URL AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY <<< "$(describe "*map(d['s3'].get, ['endpoint', 'accessKey', 'secretKey'])")"
  export AWS_ENDPOINT_URL AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true
  unset AWS_CA_BUNDLE AWS_PROFILE AWS_SESSION_TOKEN
  cd "$work"
}

gateways=()
cleanup() { kill "${gateways[@]}" 2> /dev/null; }

# start_gateway [OPTION...]: starts another gateway, and sets GATEWAY to its port
start_gateway() {
  GATEWAY=$(free_port)
  "$rfs" s3 --address "127.0.0.1:$GATEWAY" --admin-address "127.0.0.1:$(free_port)" "$@" 2> "$work/gateway-$GATEWAY.log" &
  gateways+=($!)
  listens() { kill -0 "${gateways[-1]}" || wrong "$(cat "$work/gateway-$GATEWAY.log")"; grep -s 'is listening' "$work/gateway-$GATEWAY.log" > /dev/null; }
  wait_for listens
}

# signed_curl ARGUMENT...: curl with the key in the variables of AWS. It trusts the certificate in CA.
signed_curl() {
  curl -sS --fail-with-body --cacert "$CA" --aws-sigv4 aws:amz:us-east-1:s3 -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" "$@"
}

python_with_boto3() { "$clients/venv.sh" boto3 boto3==1.45.15; }
python_with_tables() { "$clients/venv.sh" s3-tables pyarrow==27.0.0 deltalake==1.8.0 'pyiceberg[sql-sqlite]==0.12.0'; }
