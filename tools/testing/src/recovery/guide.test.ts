import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { commandsOfGuide } from './guide.fixture.js';

const SOURCES = fileURLToPath(new URL('../../src', import.meta.url));

test('a test runs each section of docs/guides/emergencies/disaster-recovery.md that has commands, with `new GuideSection(heading)`', () => {
  const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.ts'));
  const code = files.map((path) => readFileSync(join(SOURCES, path), 'utf8')).join('');
  const untested = [...commandsOfGuide()].filter(
    ([heading, commands]) => commands.length > 0 && !code.includes(`new GuideSection('${heading}'`),
  );
  assert.deepEqual(untested, []);
});
