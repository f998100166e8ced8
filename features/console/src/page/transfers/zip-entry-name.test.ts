import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toZipEntryName } from './zip-entry-name.js';

test('archive entry names cannot escape their directory', () => {
  const names = ['a b.txt', '.hidden', '..\\..\\start.bat', '..', '.. ', 'C:x'].map(toZipEntryName);
  assert.deepEqual(names, ['a b.txt', '.hidden', '..%5C..%5Cstart.bat', '%2E%2E', '%2E%2E%20', 'C%3Ax']);
});
