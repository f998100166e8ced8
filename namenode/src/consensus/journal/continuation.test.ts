import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import { seededRandom } from '@rfs/base/system';
import {
  type CommittedRange,
  continueJournalAfter,
  findJournalRemains,
  JournalCorruption,
  orJournalCorruption,
} from './index.js';
import { TEST_JOURNAL_DIRECTORY as directory, JournalHarness, testHardState, testLogEntry } from './journal.fixture.js';

/** A journal with three segments of one entry each, and damage in the header of the newest one. */
function damagedDisk(): { disk: SimulatedDisk; id: string } {
  const disk = new SimulatedDisk();
  const { journal } = new JournalHarness(disk, 1, { segmentBytes: 4096 + 1 });
  journal.initialize(7);
  for (const index of [1, 2, 3]) {
    journal.append([testLogEntry(index, 1)], testHardState(1, 7, index));
    disk.runAll();
  }
  disk.damage(`${directory}/${disk.list(directory).sort().at(-1)}`, 30, 1);
  return { disk, id: journal.id };
}

function beginContinuation(disk: SimulatedDisk): void {
  const start = { owner: 7, index: 5, term: 2, membership: Buffer.from('members') };
  const remains = findJournalRemains(disk, directory);
  continueJournalAfter({ disk, directory, random: seededRandom(2) }, remains, start, assert.ifError);
}

test('a continued journal keeps its id and its old entries, and records a loss, whenever a crash interrupts that', () => {
  for (let seed = 0; seed < 60; seed++) {
    const { disk: before, id } = damagedDisk();
    beginContinuation(before);
    for (let steps = seed % 3; steps > 0; steps--) before.step();
    const disk = before.crash(seededRandom(seed));
    if (orJournalCorruption(() => new JournalHarness(disk, 3)) instanceof JournalCorruption) beginContinuation(disk);
    disk.runAll();
    const { journal } = new JournalHarness(disk, 3);
    assert.deepEqual(
      [journal.id, journal.firstIndex, journal.hardState, journal.loss, journal.damage?.lastIndex],
      [id, 6, testHardState(2, 7, 5), 'unknown', 5],
    );
    const range = { firstIndex: 2, lastIndex: 5, lastTerm: 2 } as CommittedRange;
    assert.equal(journal.readCommitted(range).entries[0]?.index, 2);
  }
});
