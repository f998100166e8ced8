import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import { formatJournalEntries, openTestJournal, testLogEntry } from './journal.fixture.js';

describe('failing disks', () => {
  test('after a failed write the journal stays stopped', () => {
    const disk = new SimulatedDisk();
    const watched = openTestJournal(disk);
    watched.journal.append([testLogEntry(1, 1)], null);
    disk.runAll();
    disk.setFaults(({ kind }) => (kind === 'syncedWrite' ? 'EIO' : undefined));
    watched.journal.append([testLogEntry(2, 1)], null);
    disk.runAll();
    assert.equal(watched.failures.length, 1);
    disk.setFaults(undefined);
    watched.journal.append([testLogEntry(3, 1)], null);
    watched.journal.retry();
    disk.runAll();
    assert.equal(watched.durableTicket, 1);
    assert.equal(watched.failures.length, 1);
  });

  test('with a full disk the journal waits until there is space, also for a new segment', () => {
    for (const options of [{}, { segmentBytes: 4096 + 1 }]) {
      const disk = new SimulatedDisk();
      const watched = openTestJournal(disk, options);
      watched.journal.append([testLogEntry(1, 1)], null);
      disk.runAll();
      for (const kind of ['syncedWrite', 'create']) {
        disk.setFaults((operation) => (operation.kind === kind ? 'ENOSPC' : undefined));
        const next = watched.journal.lastIndex + 1;
        watched.journal.append([testLogEntry(next, 1)], null);
        watched.journal.append([testLogEntry(next + 1, 1)], null);
        disk.runAll();
        watched.journal.retry();
        disk.runAll();
        disk.setFaults(undefined);
        watched.journal.retry();
        disk.runAll();
        assert.equal(watched.journal.lastIndex, next + 1);
      }
      assert.ok(watched.fulls.length >= 2);
      assert.deepEqual(watched.failures, []);
      assert.equal(formatJournalEntries(openTestJournal(disk, options).journal).length, 5);
    }
  });
});
