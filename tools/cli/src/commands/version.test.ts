import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { RFS_VERSION } from '@rfs/base/metrics';

test('daemons report the version of the package', () => {
  assert.equal(
    RFS_VERSION,
    JSON.parse(readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8')).version,
  );
});
