#!/usr/bin/env bash
# `npm install git+URL` of the last commit gives a working rfs. With --global, it fails and names the way.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# `npm run` passes on the directories of the clone.
unset npm_config_{prefix,global_prefix,local_prefix,loglevel}
url=git+file://$project#$(git -C "$project" rev-parse HEAD)
mkdir "$work/user" "$work/global"
cd "$work/user"

! said=$(npm install --global --prefix "$work/global" "$url" 2>&1) || wrong "the global installation has succeeded: $said"
[[ $said == *"npm run package"* && $said != *"    at "* ]] || wrong "the global installation gives no advice: $said"
same "$(find "$work/global" ! -type d)" "" "a global installation is refused with advice, and leaves nothing"

echo '{}' > package.json
said=$(npm install --no-audit --no-fund "$url" 2>&1) || wrong "npm install: $said"
rfs=$work/user/node_modules/.bin/rfs
same "$(npx --no -- rfs up --datanodes 3 -- sh -c 'rfs fs -put package.json / && rfs fs -cat /package.json' 2> "$work/up.log")" \
  "$(cat package.json)" "the installed rfs runs the README's first example"
start_cluster 1
[[ $(curl -s "$WEB/") == *"<title>"* ]] || wrong "no console at $WEB"
same "$("$rfs" meta query "select count(*) as files from files" --csv | tail -n 1)" 0 "it has the console and the optional libraries"
