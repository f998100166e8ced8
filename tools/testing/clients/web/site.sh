#!/usr/bin/env bash
# Builds the site of the documentation, and reads it in Chromium as a new operator would.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need "${CHROMIUM:-chromium}" python3
(cd "$project" && npm run docs) > "$work/build.log" 2>&1 || wrong "npm run docs: $(tail -n 30 "$work/build.log")"
ok "npm run docs builds the site"

port=$(free_port)
python3 -m http.server --bind 127.0.0.1 --directory "$project/docs/site/dist" "$port" > "$work/server.log" 2>&1 &
server=$!
cleanup() { kill "$server"; }
wait_for curl -fs -o /dev/null "http://127.0.0.1:$port/"
TMPDIR=$work node "$here/site.mjs" "$(command -v "${CHROMIUM:-chromium}")" "http://127.0.0.1:$port"
