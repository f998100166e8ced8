#!/usr/bin/env bash
# versity.sh [rfs|seaweedfs]: versitygw's test suite. rfs must fail exactly the tests in versity-failures.txt.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
source "$here/s3_lib.sh"
server=${1:-rfs}
suite=${RFS_CLIENTS_CACHE:-$HOME/.cache/rfs-clients}/versitygw-1.8.0

if [ ! -x "$suite" ]; then
  need go
  module=$(cd "$work" && go mod download -json github.com/versity/versitygw@v1.8.0 | sed -n 's/.*"Dir": "\(.*\)",/\1/p')
  cp -r --no-preserve=mode "$module" "$work/source"
  tests=$work/source/tests/integration
  # Errors are compared by their codes, and not by AWS's wording. A test that panics fails alone.
  sed -i -E 's/if \S+ != apiErr.Description \{/if false {/; s/return compareS3ApiErr\(.*/return nil/' "$tests/utils.go"
  sed -i -E 's/^\s*fn?\(ct\.conf\)$/func() { defer func() { if p := recover(); p != nil { failF("panic: %v", p) } }(); & }()/' "$tests/concurrency.go"
  (cd "$work/source" && go build -o "$suite" ./cmd/versitygw)
fi

if [ "$server" = rfs ]; then
  start_s3 1
  parallel=--parallel
else
  # With tests in parallel, it answers many with InternalError.
  parallel=
  weed=$(from_conda seaweedfs seaweedfs=4.18)/weed
  cd "$work"
  port=$(free_port) ports=()
  for each in master volume filer; do ports+=("-$each.port=$(free_port)" "-$each.port.grpc=$(free_port)"); done
  AWS_ENDPOINT_URL=http://127.0.0.1:$port
  export AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret
  unset AWS_CA_BUNDLE
  # Each bucket would get seven volumes.
  export WEED_MASTER_VOLUME_GROWTH_COPY_1=1
  "$weed" server -dir="$work" -ip=127.0.0.1 -ip.bind=127.0.0.1 "${ports[@]}" -s3 -s3.port="$port" -s3.port.grpc="$(free_port)" \
    -s3.port.iceberg=0 -volume.max=5000 -volume.minFreeSpace=0 -master.volumeSizeLimitMB=64 &> weed.log &
  gateways+=($!)
  wait_for curl -s -o /dev/null "$AWS_ENDPOINT_URL"
fi

"$suite" test -a "$AWS_ACCESS_KEY_ID" -s "$AWS_SECRET_ACCESS_KEY" -e "$AWS_ENDPOINT_URL" full-flow $parallel 2>&1 |
  sed 's/\x1b\[[0-9;]*m//g' > suite.log || true
counts=$(grep '^RAN:' suite.log) || wrong "the suite has not ended: $(tail suite.log)"
if [ "$server" = rfs ]; then
  sed -n 's/^FAIL \([^:]*\):.*/\1/p' suite.log | sort -u > failed
  grep -v '^#' "$here/versity-failures.txt" | tr ' ' '\n' | grep . | sort | diff - failed > changed ||
    wrong "tests that now pass (<) or fail (>): $(grep '^[<>]' changed)"
fi
ok "versitygw's suite on $server: $counts"
