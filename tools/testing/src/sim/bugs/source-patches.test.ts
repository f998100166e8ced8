import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { DATA_PATH_BUGS } from './data-path.js';
import { withPlantedBugs } from './source-patches.js';

const ROOT = new URL('../../../../../', import.meta.url);

test('each planted bug fits the present code', () => {
  for (const { module } of DATA_PATH_BUGS.flatMap(({ patches = [] }) => patches)) {
    const url = new URL(module, ROOT);
    const source = readFileSync(url, 'utf8');
    assert.notEqual(withPlantedBugs(url.href, source), source);
  }
});
