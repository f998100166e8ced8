import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findStaleScriptNames } from './stale-names.js';

const PROJECT = {
  'tools/testing/testdata/formats/1.0/names.txt':
    'command up\noption up --json\ncommand fs -ls\noption fs -ls -R\ncommand fsck\n',
  'common/base/package.json': '{ "name": "@rfs/base" }',
  'common/base/src/system/index.ts': "export { systemClock } from './clock.js';",
  'common/base/src/options.ts': "key: 'rfs.store', key: 'rfs.s3.bucket.'",
  'common/base/src/options.test.ts': "key: 'rfs.removed'",
};

function staleIn(script: string): string[] {
  const texts = new Map(Object.entries({ ...PROJECT, 'tools/testing/clients/s3/a.sh': script }));
  return findStaleScriptNames(texts).map((finding) => finding.replace('tools/testing/clients/s3/a.sh: ', ''));
}

test('a script whose names exist has no findings', () => {
  const script = `"$rfs" up --json -D rfs.store=x -D rfs.s3.bucket.logs=/logs -- sh -c true
    same "$("$rfs" fs -D a=b -ls -R "/a -b" | sort -u)" "$("$rfs" "$@" --any)"
    node "$project/common/base/dist/system/index.js"; source "$here/a.sh"
    import { systemClock } from '@rfs/base/system';`;
  assert.deepEqual(staleIn(script), []);
});

for (const [script, expected] of Object.entries({
  '"$rfs" down': 'command down',
  '"$rfs" fs -lsx /': 'command fs -lsx',
  'same "$("$rfs" fsck / \\\n --json)"': 'option fsck --json',
  'start_cluster 3 rfs.removed=1': 'setting rfs.removed',
  '<name>rfs.stores</name>': 'setting rfs.stores',
  'node "$project/common/base/dist/main.js"': 'file common/base/dist/main.js',
  'source "$clients/a.sh"': 'file tools/testing/clients/a.sh',
  "import { oldClock } from '@rfs/base/system'": 'export oldClock of common/base/src/system/index.ts',
})) {
  test(`a stale name is found: ${expected}`, () => assert.deepEqual(staleIn(script), [expected]));
}
