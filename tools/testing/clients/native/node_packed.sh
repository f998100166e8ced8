#!/usr/bin/env bash
# The packed client in an empty, strict TypeScript project: its types are checked with it, and its examples run.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
export npm_config_ignore_scripts=true npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false
tarball=$(node "$project/tools/release/dist/package/main.js" --client "$work")
mkdir "$work/app"
cd "$work/app"
echo '{ "private": true, "type": "module" }' > package.json
# Without --legacy-peer-deps, npm would ask the registry about the optional rfs-hdfs.
npm install --silent --legacy-peer-deps "$tarball" "@types/node@${1:-26}"
cp "$project"/client/src/examples/{copy,errors,log,watch,cluster}.ts .
cat > tsconfig.json <<'END'
{ "compilerOptions": { "target": "es2022", "module": "nodenext", "strict": true, "skipLibCheck": false,
  "exactOptionalPropertyTypes": true, "noUncheckedIndexedAccess": true } }
END
"$project/node_modules/.bin/tsc" || wrong "the examples do not compile"
ok "the types pass in a strict project, with @types/node ${1:-26}"
refused "a test cluster without rfs-hdfs" 'npm install --save-dev rfs-hdfs' node cluster.js
start_cluster 1
echo a,b > a.csv
same "$(node copy.js)" "a.csv 4" "the first example runs"
same "$(node --input-type=commonjs --eval "require('rfs-hdfs-client').connect().then((fs) => fs.readFile('/data/a.csv', 'utf8')).then(console.log)")" \
  "a,b" "require loads the package"
