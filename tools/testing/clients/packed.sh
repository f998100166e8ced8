#!/usr/bin/env bash
# The npm package: packed here, and installed in an empty directory as a user would do it. Without install scripts, because
# `npm ci` has already shown that the store can be compiled.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
same "$(cd "$project" && npx rfs version | head -c 4)" "rfs " "npx rfs works in the clone, as in the README"
export npm_config_ignore_scripts=true npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false
tarball=$(node "$project/tools/release/dist/package/main.js" "$work")
npm install --silent --global --prefix "$work/installed" "$tarball"
PATH=$work/installed/bin:$PATH
cd "$work"
echo "installed" > words
same "$(rfs up --datanodes 3 -- sh -c 'rfs fs -put words / && rfs fs -cat /words' 2> up.log)" "installed" "an installed package starts a cluster"
rfs=$work/installed/bin/rfs
start_cluster 1
same "$(rfs meta query "select count(*) as files from files" --csv | tail -n 1)" "0" "it answers questions about the namespace"
[[ $(curl -s "$WEB/") == *"<title>"* ]] || wrong "no console at $WEB"
ok "it has the console"
answer=$(curl -s "$WEB/api/v1/query" -H 'X-XSRF-Header: 1' -H 'Content-Type: application/json' -d '{"sql": "select path from directories"}')
[[ $answer == *'"rows":[["/"]'* ]] || wrong "the console's SQL: $answer"
ok "the console answers SQL"
[ -s "$work/installed/share/man/man1/rfs-fs.1" ] || wrong "no manual page for rfs fs"
ok "it has manual pages"
same "$(rfs bench / --seconds 0.2 --json | wc -l) $(rfs fs -ls / | wc -l)" "6 0" "rfs bench measures, and deletes what it has written"
