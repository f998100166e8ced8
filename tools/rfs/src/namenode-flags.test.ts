// Needs the features: migration remote-store
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { runCommandWithFeatures } from '@rfs/cli/commands/run-command.fixture';
import { COMMANDS, FEATURES } from './program/index.js';

test('a command line whose part would be ignored is refused before anything is changed', async () => {
  const refusals = {
    '--export --dry-run=yes': /--dry-run=yes: the value must be true or false/,
    '--export dry-run': /Unknown argument: dry-run/,
    '--migrate-store local --dry-run': /--dry-run needs --export/,
    '--migrate-store local --export': /--export cannot be combined with --migrate-store/,
    '--adopt --export': /--export cannot be combined with --adopt/,
    '--export --dry-run=false --layout=67': /--layout must be from/,
  };
  for (const [line, message] of Object.entries(refusals)) {
    const { code, err } = await runCommandWithFeatures(FEATURES, await COMMANDS.namenode!.load(), ...line.split(' '));
    assert.equal(code, 2, line);
    assert.match(err, message);
  }
});
