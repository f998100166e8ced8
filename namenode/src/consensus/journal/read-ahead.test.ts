import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex } from '@rfs/base/ids';
import { formatJournalEntries, JournalHarness, testHardState, testLogEntry } from './journal.fixture.js';

const COUNT = 300;
const SMALL = { segmentBytes: 10_000, frameBytes: 300 };

/** A journal of several segments that was opened again, so only the newest segment is loaded. */
function reopened(): JournalHarness {
  const disk = new SimulatedDisk();
  const { journal } = new JournalHarness(disk, 1, SMALL);
  journal.initialize(7);
  for (let i = 1; i <= COUNT; i++) {
    journal.append([testLogEntry(i, 1, `${i} ${'x'.repeat(100)}`)], testHardState(1, 7, 0));
    disk.runAll();
  }
  return new JournalHarness(disk, 2, SMALL);
}

test('entries from before the start are loaded in pieces, and a read that needs them earlier gets them', () => {
  const text = formatJournalEntries(reopened().journal);
  for (let chunks = 0; chunks < 100; chunks += 3) {
    const { journal } = reopened();
    let steps = 0;
    while (steps < chunks && journal.readAhead(1000)) steps++;
    assert.deepEqual(formatJournalEntries(journal), text);
    assert.equal(journal.readAhead(1000), false);
  }
});

test('a segment that is removed while it is being read is not read further', () => {
  for (let chunks = 0; chunks < 60; chunks++) {
    const { journal } = reopened();
    for (let i = 0; i < chunks; i++) journal.readAhead(1000);
    assert.equal(
      journal.truncatePrefix(COUNT as LogIndex, () => undefined),
      true,
    );
    assert.equal(formatJournalEntries(journal).length, COUNT + 1 - journal.firstIndex);
  }
});
