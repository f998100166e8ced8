import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex } from '@rfs/base/ids';
import { encodeMembership, LogEntryKind, singleNodeMembership } from '../raft/index.js';
import {
  formatJournalEntries,
  JournalHarness,
  readSimulatedFile,
  TEST_JOURNAL_DIRECTORY,
  testHardState,
  testLogEntry,
} from './journal.fixture.js';

/**
 * Checks every byte of the format. A change here is a new format version: it needs a line in
 * docs/contributing/formats/journal.md and code that can still read the old version.
 */
const NAME = 'edits-0000000000000001-0000000000000001.log';
const HEADER = [
  '5246534c0000000167b6f3dec440c41ab21da8feb8ee0a290000000102030405000000000000000159ad5fcd00000000',
  '000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000',
  '000000000000000000000000b967c856',
].join('');
const FRAMES = [
  '524653420000005e00000000000010000000000000001000000000039c2ca43700000000000000010000000000000002',
  '000000000000000141d069fffb1dfde70101000000000013000000000000000100000000000000016162630103000000',
  '00001b00000000000000020000000000000001010185888c901000000000020000000000001800000000000000010000',
  '00010203040500000000000000020000524653420000001800000000000010a000000000000010a000000001dd572f3c',
  '00000000000000020000000000000003000000000000000241d069fff32d5e9e01020000000000100000000000000003',
  '0000000000000002',
].join('');

function made(): SimulatedDisk {
  const disk = new SimulatedDisk();
  const { journal } = new JournalHarness(disk, 42);
  journal.initialize(0x0102030405);
  const membership = encodeMembership(singleNodeMembership(0x0102030405));
  journal.append(
    [testLogEntry(1, 1, 'abc'), { ...testLogEntry(2, 1, membership), kind: LogEntryKind.membership }],
    testHardState(1, 0x0102030405, 2),
  );
  disk.runAll();
  journal.append([{ ...testLogEntry(3, 2, ''), kind: LogEntryKind.noop }], null);
  disk.runAll();
  return disk;
}

test('a journal is written in the format of version 1', () => {
  const disk = made();
  assert.deepEqual(disk.list(TEST_JOURNAL_DIRECTORY), [NAME]);
  const content = readSimulatedFile(disk, `${TEST_JOURNAL_DIRECTORY}/${NAME}`);
  assert.equal(content.subarray(0, HEADER.length / 2).toString('hex'), HEADER);
  assert.ok(
    content.subarray(HEADER.length / 2, 4096).every((byte) => byte === 0),
    'the rest of the header page',
  );
  const end = 4096 + FRAMES.length / 2;
  assert.equal(content.subarray(4096, end).toString('hex'), FRAMES);
  assert.ok(content.length > end);
  assert.ok(
    content.subarray(end).every((byte) => byte === 0),
    'the space for later writes',
  );
});

test('a journal of version 1 can be read', () => {
  const disk = new SimulatedDisk();
  disk.makeDirectory(TEST_JOURNAL_DIRECTORY);
  const page = Buffer.alloc(4096);
  page.write(HEADER, 'hex');
  disk.open(`${TEST_JOURNAL_DIRECTORY}/${NAME}`).write([page, Buffer.from(FRAMES, 'hex')], 0, () => {});
  disk.runAll();
  const { journal } = new JournalHarness(disk, 1);
  assert.equal(journal.owner, 0x0102030405);
  assert.deepEqual(journal.hardState, testHardState(1, 0x0102030405, 2));
  assert.equal(journal.term(3 as LogIndex), 2);
  assert.equal(formatJournalEntries(journal)[0], '1.1:abc');
});

test('a journal of a later version is refused, even if only its first bytes are there', () => {
  const disk = new SimulatedDisk();
  disk.makeDirectory(TEST_JOURNAL_DIRECTORY);
  const page = Buffer.alloc(64);
  page.write(HEADER, 'hex');
  page[7] = 2;
  disk.open(`${TEST_JOURNAL_DIRECTORY}/${NAME}`).write([page], 0, () => {});
  disk.runAll();
  assert.throws(() => new JournalHarness(disk, 1), {
    name: 'NewerRelease',
    message: new RegExp(
      `^The journal segment ${TEST_JOURNAL_DIRECTORY}/${NAME} has version 2, .* supports only version 1\\.`,
    ),
  });
});
