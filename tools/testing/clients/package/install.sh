#!/usr/bin/env bash
# install.sh [VERSION...]: a user who is not root installs the packages in an empty directory, and uses them.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
same "$(cd "$project" && npx --no rfs version | head -c 4)" "rfs " "npx rfs works in the clone, as in the README"

system=$work/system home=$work/home
mkdir "$work/npm-cache"
# The user has only the programs of the prefix, and those that npm installs. Root runs them as the user nobody.
as_user=(env -u HADOOP_USER_NAME "HOME=$home" "PATH=$home/node_modules/.bin:$system/bin" "npm_config_cache=$work/npm-cache")
[ "$(id -u)" != 0 ] || as_user=(setpriv --reuid nobody --regid nogroup --clear-groups "${as_user[@]}" USER=nobody)
rfs=$work/rfs
printf '#!/usr/bin/env bash\nexec %s rfs "$@"\n' "${as_user[*]@Q}" > "$rfs"
chmod +x "$rfs"

install_packages() {
  local said name page program=node_modules/rfs-hdfs
  # Without --legacy-peer-deps, npm could ask the registry about rfs-hdfs, which the client names as a peer.
  said=$("${as_user[@]}" npm install --prefix . --legacy-peer-deps "$work"/dist/*.tgz 2>&1) || wrong "npm install: $said"
  ok "$node: both packages are installed without a compiler"
  for name in $(node -p "Object.keys(require('./node_modules/.package-lock.json').packages).join(' ')" | tr ' ' '\n' | grep -v rfs-hdfs); do
    [ "$(grep -m 1 '"version"' "$name/package.json")" = "$(grep -m 1 '"version"' "$project/$name/package.json")" ] ||
      wrong "$name is not the version that was tested"
  done
  same "$(grep -cE '^(fastify|lucide-preact) [0-9.]+ \(' $program/THIRD-PARTY-NOTICES.txt)" 2 "$node: the notices cover the daemons and the console"
  # shellcheck disable=SC2013 # these paths have no spaces
  for page in $(grep -ohE 'docs/[a-z/-]+\.md' $program/README.md node_modules/rfs-hdfs-client/README.md $program/tools/rfs/dist/bundle/rfs.cjs); do
    [ -f "$program/$page" ] || wrong "a README or a message names $page, which is not in the package"
  done
  grep -q copyFromLocal $program/man/rfs-fs.1 || wrong "no manual page for rfs fs"
}

use_client() {
  cp "$project"/client/dist/examples/copy.js copy.mjs
  cp "$project"/client/dist/examples/cluster.js cluster.mjs
  echo a,b > a.csv
  same "$("${as_user[@]}" node copy.mjs)" "a.csv 4" "$node: the client's first example runs"
  stop_cluster
  unset HADOOP_CONF_DIR
  "${as_user[@]}" node cluster.mjs > "$work/said" 2>&1 || wrong "the client's test cluster: $(cat "$work/said")"
  ok "$node: the client starts a test cluster with the installed program"
}

use_program() {
  local answer metrics
  same "$("$rfs" up --datanodes 3 -- sh -c 'echo installed | rfs fs -put - /words && rfs fs -cat /words' 2> "$work/up.log")" \
    installed "$node: rfs up starts a cluster"
  start_cluster 1
  metrics=$(curl -s "http://$(describe "d['datanodes'][0]['http']")/metrics")
  same "$(grep '^rfs_native_addon_loaded' <<< "$metrics")" "rfs_native_addon_loaded 1" "$node: the datanode has loaded the prebuilt addon"
  same "$("$rfs" meta query "select count(*) as files from files" --csv | tail -n 1)" 0 "$node: it answers questions about the namespace"
  [[ $(curl -s "$WEB/") == *"<title>"* ]] || wrong "no console at $WEB"
  answer=$(curl -s "$WEB/api/v1/query" -H 'X-XSRF-Header: 1' -H 'Content-Type: application/json' -d '{"sql": "select path from directories"}')
  [[ $answer == *'"rows":[["/"]'* ]] || wrong "the console's SQL: $answer"
  ok "$node: it has the console, which answers SQL"
  same "$("$rfs" bench / --seconds 0.2 --json | wc -l) $("$rfs" fs -ls / | wc -l)" "6 0" "$node: rfs bench measures, and deletes what it has written"
}

for version in "${versions[@]}"; do
  make_prefix "$system" "$version" sh
  node="Node.js $("$system/bin/node" --version)"
  mkdir "$home" "$work/cluster"
  [ "$(id -u)" != 0 ] || chown nobody "$home" "$work/cluster" "$work/npm-cache"
  cd "$home"
  install_packages
  use_program
  use_client
  cd "$work"
  rm -r "$system" "$home" "$CLUSTER" "$work/up.json"
done
