// Needs the features: backup mirror
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { readRecoveryGuideCommands } from './guide.fixture.js';

const DIRECTORIES = ['../../src', '../../../../features'].map((path) => fileURLToPath(new URL(path, import.meta.url)));

test('a test runs each section of docs/recover/disaster-recovery.md that has commands, with `new RecoveryGuideRunner(heading)`', () => {
  const files = DIRECTORIES.flatMap((directory) =>
    readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name)),
  );
  const code = files.flatMap((path) => (path.endsWith('.ts') ? readFileSync(path, 'utf8') : [])).join('');
  const untested = [...readRecoveryGuideCommands()].filter(
    ([heading, commands]) => commands.length > 0 && !code.includes(`new RecoveryGuideRunner('${heading}'`),
  );
  assert.deepEqual(untested, []);
});
