import assert from 'node:assert/strict';
import { test } from 'node:test';
import { told } from '@rfs/cli/commands/told.fixture';
import { meta } from './index.js';

test('a misspelled name of a predefined query is not treated as SQL', async () => {
  const { code, err } = await told(meta, 'query', 'largset');
  assert.equal(code, 2);
  assert.equal(err, 'rfs meta: unknown predefined query "largset"; see rfs meta query --help\n');
});
