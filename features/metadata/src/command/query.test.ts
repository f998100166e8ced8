import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runCapturingOutput } from '@rfs/cli/commands/run-command.fixture';
import { metaCommand } from './index.js';

test('a misspelled name of a predefined query is not treated as SQL', async () => {
  const { code, err } = await runCapturingOutput(metaCommand, 'query', 'largset');
  assert.equal(code, 2);
  assert.equal(err, 'rfs meta: unknown predefined query "largset"; see rfs meta query --help\n');
});
