import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isNumericColumn } from './numeric-column.js';

test('a column is numeric if all of its values are numbers or sizes', () => {
  assert.equal(isNumericColumn(['1,204', '-0.5', '1e-7', '12.3 GiB', '0 B', null, '']), true);
  for (const cells of [['1', 'x'], ['2026-12-20'], ['10.0.0.1'], [null, ''], []])
    assert.equal(isNumericColumn(cells), false);
});
