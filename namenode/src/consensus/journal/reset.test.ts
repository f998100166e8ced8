import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex, Term } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import type { LogResetPosition } from './index.js';
import { formatJournalEntries, JournalHarness, testHardState, testLogEntry } from './journal.fixture.js';

const START: LogResetPosition = { index: 100 as LogIndex, term: 7 as Term, membership: Buffer.from('members') };

/** A journal of several segments with entries 1 to 6. */
function filled(disk: SimulatedDisk): JournalHarness {
  const watched = new JournalHarness(disk, 1, { segmentBytes: 4200 });
  watched.journal.initialize(3);
  for (let index = 1; index <= 6; index++) {
    watched.journal.append([testLogEntry(index, 5)], testHardState(5, 3, index - 1));
    disk.runAll();
  }
  return watched;
}

test('a journal that is reset to a snapshot continues from the index of the snapshot', () => {
  const disk = new SimulatedDisk();
  const { journal } = filled(disk);
  journal.append([], testHardState(8, 2, 5));
  journal.resetTo(START);
  const ticket = journal.append([testLogEntry(101, 8)], testHardState(8, 2, 100));
  disk.runAll();
  assert.equal(ticket, journal.lastTicket);
  for (const { journal: seen } of [{ journal }, new JournalHarness(disk.crash(seededRandom(1)), 2)]) {
    assert.equal(seen.firstIndex, 101);
    assert.equal(seen.lastIndex, 101);
    assert.equal(seen.term(100 as LogIndex), 7);
    assert.deepEqual(formatJournalEntries(seen), ['101.8:entry 101']);
    assert.deepEqual(seen.hardState, testHardState(8, 2, 100));
    assert.deepEqual(
      seen.memberships.map(({ index, data }) => [index, Buffer.from(data).toString()]),
      [[100, 'members']],
    );
  }
});

test('a new member without a log starts after its first snapshot', () => {
  const disk = new SimulatedDisk();
  const watched = new JournalHarness(disk, 1);
  watched.journal.initialize(4);
  const ticket = watched.journal.resetTo(START);
  disk.runAll();
  assert.equal(watched.durableTicket, ticket);
  const { journal } = new JournalHarness(disk.crash(seededRandom(1)), 2);
  assert.equal(journal.owner, 4);
  assert.equal(journal.lastIndex, 100);
});

test('a power loss at any operation leaves either the old log or the new one', () => {
  let stopped = true;
  const seen = new Set<number>();
  for (let point = 1; stopped; point++) {
    for (let seed = 0; seed < 8; seed++) {
      const disk = new SimulatedDisk();
      const watched = filled(disk);
      const base = disk.operationCount;
      disk.setFaults(({ number }) => (number === base + point ? 'stop' : undefined));
      watched.journal.resetTo(START);
      disk.runAll();
      stopped = disk.stopped;
      const { journal } = new JournalHarness(disk.crash(seededRandom(seed)), 2);
      seen.add(journal.lastIndex);
      if (journal.lastIndex === 100) assert.equal(journal.firstIndex, 101);
      else
        assert.deepEqual(
          formatJournalEntries(journal),
          [1, 2, 3, 4, 5, 6].map((index) => `${index}.5:entry ${index}`),
        );
      assert.equal(journal.hardState.term, 5);
      if (watched.durableTicket === watched.journal.lastTicket) assert.equal(journal.lastIndex, 100);
    }
  }
  assert.deepEqual([...seen].sort(), [100, 6]);
});
