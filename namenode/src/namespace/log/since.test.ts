import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { crc32c } from '@rfs/base/checksum';
import { isFailure } from '@rfs/base/failure';
import { CommandKind } from '../../generated/command.js';
import { NEXT_RELEASE } from '../harness.fixture.js';
import { NEWEST_VERSION, RELEASE } from '../rows/versions.js';
import { checkSince } from './entries.js';

/** The newest version of the log's rules, and the checksum of the commands that it has. */
const PINNED = [1, 640487381] as const;

const ADVICE =
  'A released program does not know changed commands, and would apply them differently or stop. If PINNED has the ' +
  'newest released version, make a new one: raise NEWEST_VERSION, let old versions ignore new fields, and add new kinds ' +
  'to RELEASE.since. Then write the new checksum into PINNED.';

test('the schema of log commands changes only together with the log version', () => {
  const read = (name: string): string => readFileSync(new URL(`../../../proto/${name}.proto`, import.meta.url), 'utf8');
  const source = read('command') + read('mounts');
  const commands = source.replace(/\/\/.*/g, '').replace(/\s+/g, ' ');
  assert.deepEqual([NEWEST_VERSION, crc32c(Buffer.from(commands))], PINNED, ADVICE);
});

test('a kind of command is allowed from its first version on', () => {
  const { CREATE, ALLOW_SNAPSHOT, RAISE_VERSION } = CommandKind;
  assert.equal(checkSince(CREATE, NEWEST_VERSION, NEXT_RELEASE), undefined);
  assert.equal(checkSince(RAISE_VERSION, NEWEST_VERSION, NEXT_RELEASE), undefined);
  assert.ok(isFailure(checkSince(ALLOW_SNAPSHOT, NEWEST_VERSION, NEXT_RELEASE)));
  assert.equal(checkSince(ALLOW_SNAPSHOT, NEXT_RELEASE.newestVersion, NEXT_RELEASE), undefined);
  for (const kind of Object.values(CommandKind)) assert.equal(checkSince(kind, NEWEST_VERSION, RELEASE), undefined);
});
