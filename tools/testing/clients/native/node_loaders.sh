#!/usr/bin/env bash
# The packed client in each way of loading it: module systems, bundlers, Jest, Bun, Deno, a uid without a name, and no native packages.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need setpriv
[ "$(id -u)" = 0 ] || not_possible "another uid needs root"
tools=$(from_npm webpack@5.114.4 jest@30.5.2 bun@1.5.0 deno@2.9.6)/node_modules
bun=$(ls "$tools"/@oven/bun-*/bin/bun | head -n 1)
deno=$(ls "$tools"/@deno/*/deno | head -n 1)
tarball=$(node "$project/tools/release/dist/package/main.js" --client "$work")
chmod 755 "$work"
mkdir "$work/app" "$work/bundles"
cd "$work/app"
echo '{ "private": true }' > package.json
npm install --silent --ignore-scripts --no-audit --no-fund --legacy-peer-deps "$tarball"
cp "$here/node_loaders_job.cjs" job.cjs
echo "require('./job.cjs')(require('rfs-hdfs-client')).then(console.log);" > main.cjs
echo "import * as client from 'rfs-hdfs-client'; import job from './job.cjs'; job(client).then(console.log);" > main.mjs
echo "test('job', async () => void process.stdout.write(await require('./job.cjs')(require('rfs-hdfs-client'))), 60000);" > job.test.js
start_cluster 3 dfs.namenode.ec.system.default.policy=XOR-2-1-1024k
"$rfs" fs -mkdir /plain /coded; "$rfs" fs -chmod 777 /plain /coded; "$rfs" ec -setPolicy -path /coded > /dev/null

# works NAME COMMAND...: checks that the job passes, as the user $as
works() { same "$(timeout 120 "${@:2}")" "passed as ${as:-root}" "$1"; }

works "an ES module" node main.mjs
works "CommonJS" node main.cjs
works "CommonJS without require(esm)" node --no-experimental-require-module main.cjs
for source in mjs cjs; do
  for format in esm cjs; do
    bundle=$work/bundles/esbuild-$source.${format/esm/mjs}
    "$project/node_modules/.bin/esbuild" main.$source --bundle --minify --platform=node --format=$format --outfile="$bundle" \
      --log-level=warning 2> "$work/warnings"
    same "$(cat "$work/warnings")" "" "esbuild bundles main.$source as $format without a warning"
    works "that bundle, without node_modules" node "$bundle"
  done
  node --eval "require('$tools/webpack')({ mode: 'production', target: 'node', entry: './main.$source',
    output: { path: '$work/bundles', filename: 'webpack-$source.cjs' } }, (error, stats) => process.stdout.write(error?.stack ?? stats.toString('errors-warnings')))" > "$work/warnings"
  same "$(cat "$work/warnings")" "webpack compiled successfully" "webpack bundles main.$source without a warning"
  works "that bundle, without node_modules" node "$work/bundles/webpack-$source.cjs"
done
works "Jest" node "$tools/jest/bin/jest.js" --runInBand --no-cache --transform '{}' --reporters summary
works "Bun" "$bun" main.mjs
works "Bun with require" "$bun" main.cjs
works "Deno" env DENO_DIR="$work/deno" DENO_NO_UPDATE_CHECK=1 "$deno" run --allow-all main.mjs
# It may still read the programs, which can be in root's home.
as=54321 works "a uid without a name or a home" env -u HOME setpriv --reuid 54321 --regid 54321 --clear-groups \
  --inh-caps +dac_read_search --ambient-caps +dac_read_search node main.mjs
mkdir kerberos
echo '<configuration><property><name>hadoop.security.authentication</name><value>kerberos</value></property></configuration>' \
  > kerberos/core-site.xml
for bundle in "$work"/bundles/*js; do
  refused "Kerberos without koffi fails at connect in ${bundle##*/}" 'Kerberos needs the package koffi.* connect ' \
    env HADOOP_CONF_DIR=kerberos node "$bundle"
done
rm -r node_modules/@node-rs node_modules/koffi
works "no native packages" node main.mjs
