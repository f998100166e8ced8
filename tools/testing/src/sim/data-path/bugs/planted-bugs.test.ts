import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { DATA_PATH_BUGS, withPlantedBugs } from './planted-bugs.js';

const ROOT = new URL('../../../../../../', import.meta.url);

test('each planted bug fits the present code', () => {
  for (const { module } of Object.values(DATA_PATH_BUGS).flatMap(({ patches }) => patches)) {
    const url = new URL(module, ROOT);
    const source = readFileSync(url, 'utf8');
    assert.notEqual(withPlantedBugs(url.href, source), source);
  }
});
