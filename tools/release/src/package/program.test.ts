import assert from 'node:assert/strict';
import { test } from 'node:test';
import { programPackageContents } from './program.js';

test('the package of the program names one exact version of each library that it installs', async () => {
  const { dependencies } = (await programPackageContents()).manifest as { dependencies: Record<string, string> };
  assert.ok('lmdb' in dependencies);
  for (const [name, version] of Object.entries(dependencies)) assert.match(version, /^\d+\.\d+\.\d+/, name);
});
