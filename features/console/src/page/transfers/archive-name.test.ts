import assert from 'node:assert/strict';
import { test } from 'node:test';
import { archiveName } from './archive-name.js';

test('no name leads out of its directory in an archive', () => {
  const names = ['a b.txt', '.hidden', '..\\..\\start.bat', '..', '.. ', 'C:x'].map(archiveName);
  assert.deepEqual(names, ['a b.txt', '.hidden', '..%5C..%5Cstart.bat', '%2E%2E', '%2E%2E%20', 'C%3Ax']);
});
