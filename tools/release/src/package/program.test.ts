import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readManifest } from '../project.js';
import { readPackageLock } from './pack.js';
import { programPackageContents } from './program.js';

test('the package of the program names one exact version of each library that it installs', async () => {
  const { dependencies } = (await programPackageContents()).manifest as { dependencies: Record<string, string> };
  assert.ok('lmdb' in dependencies);
  for (const [name, version] of Object.entries(dependencies)) assert.match(version, /^\d+\.\d+\.\d+/, name);
});

test('an installation from git gets the versions of the libraries that the workspaces use', () => {
  const { dependencies, optionalDependencies } = readManifest('.');
  const lock = Object.entries(readPackageLock()).filter(([path]) => !/^node_modules\/.*\/node_modules\//.test(path));
  for (const [name, version] of Object.entries({ ...dependencies, ...optionalDependencies })) {
    const locked = lock.flatMap(([path, entry]) => (path.endsWith(`node_modules/${name}`) ? [entry.version] : []));
    assert.deepEqual(locked, [version], `${name} in the root package.json`);
  }
});
