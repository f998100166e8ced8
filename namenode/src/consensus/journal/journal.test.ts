import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex } from '@rfs/base/ids';
import { LogEntryKind } from '../raft/index.js';
import {
  formatJournalEntries,
  lastSegmentPath,
  openTestJournal,
  readSimulatedFile,
  TEST_JOURNAL_DIRECTORY,
  testHardState,
  testLogEntry,
} from './journal.fixture.js';

describe('appending to the journal', () => {
  test('all appends during a sync become one write', () => {
    const disk = new SimulatedDisk();
    const watched = openTestJournal(disk);
    const { journal } = watched;
    journal.append([testLogEntry(1, 1)], testHardState(1, 7, 0));
    disk.runAll();
    assert.deepEqual(watched.writes, [1]);
    journal.append([testLogEntry(2, 1)], null);
    for (let i = 3; i <= 100; i++) journal.append([testLogEntry(i, 1)], null);
    assert.equal(journal.lastIndex, 1, 'nothing counts before it is durable');
    disk.runAll();
    assert.deepEqual(watched.writes, [1, 1, 98]);
    assert.equal(watched.durableTicket, 100);
    assert.equal(journal.lastIndex, 100);
  });

  test('a write has a maximum size, and the rest follows in the next write', () => {
    const disk = new SimulatedDisk();
    const watched = openTestJournal(disk, { writeBytes: 1000, frameBytes: 300 });
    const entries = Array.from({ length: 100 }, (_, i) => testLogEntry(i + 1, 1, 'x'.repeat(76)));
    watched.journal.append(entries, null);
    disk.runAll();
    assert.equal(watched.writes.length, 13, 'eight entries in each');
    assert.equal(formatJournalEntries(watched.journal).length, 100);
  });

  test('a segment file is preallocated with zeros, which are not part of the log and are removed when the journal closes', () => {
    const disk = new SimulatedDisk();
    const options = { segmentBytes: 2 << 20 };
    const { journal } = openTestJournal(disk, options);
    const append = (from: number, to: number): number[] => {
      const lengths: number[] = [];
      for (let i = from; i <= to; i++) {
        journal.append([testLogEntry(i, 1, Buffer.alloc(60_000, 97))], null);
        disk.runAll();
        lengths.push(
          readSimulatedFile(disk, `${TEST_JOURNAL_DIRECTORY}/${disk.list(TEST_JOURNAL_DIRECTORY).sort()[0]}`).length,
        );
      }
      return [...new Set(lengths)];
    };
    const frame = 60_088;
    assert.deepEqual(append(1, 18), [4096 + frame + (1 << 20)]);
    assert.deepEqual(append(19, 40), [2 << 20, 4096 + 35 * frame], 'up to the segment, or its last write');
    assert.equal(disk.list(TEST_JOURNAL_DIRECTORY).length, 2);
    assert.equal(journal.sizeBytes, 2 * 4096 + 40 * frame);
    const again = openTestJournal(disk, options).journal;
    assert.equal(again.sizeBytes, journal.sizeBytes);
    assert.equal(readSimulatedFile(disk, lastSegmentPath(disk)).length, 4096 + 5 * frame);
    again.append([testLogEntry(41, 1)], null);
    disk.runAll();
    assert.equal(formatJournalEntries(openTestJournal(disk, options).journal).length, 41);
  });

  test('hard state, owner, entries of all kinds and their terms survive a restart', () => {
    const disk = new SimulatedDisk();
    const { journal } = openTestJournal(disk);
    const data = Buffer.from([1, 2, 3]);
    const kinds = [LogEntryKind.identity, LogEntryKind.membership, LogEntryKind.noop, LogEntryKind.normal];
    journal.append(
      kinds.map((kind, i) => ({ ...testLogEntry(i + 1, i + 3, data), kind })),
      testHardState(6, 7, 2),
    );
    disk.runAll();
    const again = openTestJournal(disk).journal;
    assert.equal(again.owner, 7);
    assert.deepEqual(again.hardState, { term: 6, vote: 7, commit: 2 });
    assert.deepEqual(
      again
        .read(1 as LogIndex, 5 as LogIndex, 1000)
        .map(({ index, term, kind, data }) => [index, term, kind, [...data]]),
      kinds.map((kind, i) => [i + 1, i + 3, kind, [1, 2, 3]]),
    );
    assert.equal(again.term(3 as LogIndex), 5);
    assert.deepEqual(again.memberships, [{ index: 2, data: Uint8Array.from(data) }]);
  });

  test('a change of only the commit index is not written until the next append', () => {
    const disk = new SimulatedDisk();
    const watched = openTestJournal(disk);
    watched.journal.append([testLogEntry(1, 1)], testHardState(1, 7, 0));
    disk.runAll();
    watched.journal.setLazyHardState(testHardState(1, 7, 1));
    disk.runAll();
    assert.equal(watched.writes.length, 1);
    watched.journal.append([testLogEntry(2, 1)], null);
    disk.runAll();
    assert.equal(openTestJournal(disk).journal.hardState.commit, 1);
  });

  test('a read has a limit in bytes and returns at least one entry', () => {
    const disk = new SimulatedDisk();
    const { journal } = openTestJournal(disk);
    journal.append(
      Array.from({ length: 10 }, (_, i) => testLogEntry(i + 1, 1, Buffer.alloc(100))),
      null,
    );
    disk.runAll();
    const read = (from: number, to: number, bytes: number): number[] =>
      journal.read(from as LogIndex, to as LogIndex, bytes).map(({ index }) => index);
    assert.deepEqual(read(2, 11, 350), [2, 3, 4]);
    assert.deepEqual(read(2, 11, 1), [2]);
    assert.deepEqual(read(9, 11, 1000), [9, 10]);
    assert.deepEqual(read(3, 3, 1000), []);
  });
});

describe('overwriting entries and removing old segments', () => {
  test('an entry replaces the one with its index and everything above, across segments and restarts', () => {
    const disk = new SimulatedDisk();
    const options = { segmentBytes: 4096 + 300 };
    const { journal } = openTestJournal(disk, options);
    for (let i = 1; i <= 20; i++) {
      journal.append([testLogEntry(i, 1)], null);
      disk.runAll();
    }
    assert.ok(disk.list(TEST_JOURNAL_DIRECTORY).length > 3);
    journal.append([testLogEntry(5, 2, 'new 5')], null);
    disk.runAll();
    for (let i = 6; i <= 9; i++) {
      journal.append([testLogEntry(i, 3, `new ${i}`)], null);
      disk.runAll();
    }
    journal.append([testLogEntry(9, 4, 'newer 9')], null);
    disk.runAll();
    const expected = ['1.1:entry 1', '2.1:entry 2', '3.1:entry 3', '4.1:entry 4', '5.2:new 5'];
    expected.push('6.3:new 6', '7.3:new 7', '8.3:new 8', '9.4:newer 9');
    assert.deepEqual(formatJournalEntries(journal), expected);
    const again = openTestJournal(disk, options).journal;
    assert.deepEqual(formatJournalEntries(again), expected);
    assert.equal(again.term(4 as LogIndex), 1);
  });

  test('when a membership entry is replaced, the one before it is valid again, also in older segments', () => {
    const disk = new SimulatedDisk();
    const options = { segmentBytes: 4096 + 100 };
    const membership = (index: number, text: string) => ({
      ...testLogEntry(index, 1, text),
      kind: LogEntryKind.membership,
    });
    const { journal } = openTestJournal(disk, options);
    for (const one of [
      membership(1, 'one'),
      testLogEntry(2, 1),
      membership(3, 'three'),
      testLogEntry(4, 1),
      testLogEntry(5, 1),
    ]) {
      journal.append([one], null);
      disk.runAll();
    }
    const again = openTestJournal(disk, options).journal;
    assert.deepEqual(again.memberships.at(-1), { index: 3, data: Uint8Array.from(Buffer.from('three')) });
    again.append([testLogEntry(2, 2)], null);
    disk.runAll();
    for (const watched of [again, openTestJournal(disk, options).journal]) {
      assert.deepEqual(watched.memberships.at(-1), { index: 1, data: Uint8Array.from(Buffer.from('one')) });
    }
  });

  test('a membership entry that is replaced within its own write is not valid', () => {
    const disk = new SimulatedDisk();
    const { journal } = openTestJournal(disk);
    journal.append([testLogEntry(1, 1), { ...testLogEntry(2, 1), kind: LogEntryKind.membership }], null);
    journal.append([testLogEntry(2, 2)], null);
    disk.runAll();
    assert.deepEqual([journal.memberships, openTestJournal(disk).journal.memberships], [[], []]);
  });

  test('whole segments below an index are removed, one per call', () => {
    const disk = new SimulatedDisk();
    const options = { segmentBytes: 4096 + 200 };
    const { journal } = openTestJournal(disk, options);
    for (let i = 1; i <= 20; i++) {
      journal.append([testLogEntry(i, 1)], null);
      disk.runAll();
    }
    const before = disk.list(TEST_JOURNAL_DIRECTORY).length;
    const ended = (error: Error | null): void => assert.equal(error, null);
    assert.equal(journal.truncatePrefix(1 as LogIndex, ended), false);
    assert.equal(journal.truncatePrefix(11 as LogIndex, ended), true);
    assert.equal(journal.truncatePrefix(11 as LogIndex, ended), false, 'none while one is removed');
    disk.runAll();
    while (journal.truncatePrefix(11 as LogIndex, ended)) disk.runAll();
    assert.ok(disk.list(TEST_JOURNAL_DIRECTORY).length < before);
    assert.ok(journal.firstIndex > 1 && journal.firstIndex <= 11);
    for (const one of [journal, openTestJournal(disk, options).journal]) {
      assert.equal(one.term((one.firstIndex - 1) as LogIndex), 1);
      assert.equal(formatJournalEntries(one).length, 20 - one.firstIndex + 1);
    }
    while (journal.truncatePrefix(1000 as LogIndex, ended)) disk.runAll();
    assert.equal(journal.lastIndex, 20, 'the segment that is being written stays');
  });

  test('a segment whose entries are all replaced does not define where the log begins', () => {
    const disk = new SimulatedDisk();
    const options = { segmentBytes: 4096 + 300 };
    const { journal } = openTestJournal(disk, options);
    const add = (index: number, term: number): void => {
      journal.append([testLogEntry(index, term)], null);
      disk.runAll();
    };
    let replaced = 0;
    for (let i = 1; disk.list(TEST_JOURNAL_DIRECTORY).length < 3; i++) {
      if (disk.list(TEST_JOURNAL_DIRECTORY).length === 1) replaced = i;
      add(i, 1);
    }
    add(replaced, 2);
    while (journal.truncatePrefix(replaced as LogIndex, () => {})) {
      for (const one of [journal, openTestJournal(disk, options).journal]) assert.ok(one.firstIndex <= replaced);
      disk.runAll();
      assert.ok(journal.firstIndex <= replaced);
    }
    assert.equal(journal.firstIndex, replaced);
    assert.equal(journal.term((replaced - 1) as LogIndex), 1);
    assert.deepEqual(formatJournalEntries(journal), [`${replaced}.2:entry ${replaced}`]);
  });

  test('no segment is removed after a failed removal, and closing the journal waits for a running removal', () => {
    const disk = new SimulatedDisk();
    const { journal } = openTestJournal(disk, { segmentBytes: 4096 + 200 });
    for (let i = 1; i <= 20; i++) {
      journal.append([testLogEntry(i, 1)], null);
      disk.runAll();
    }
    const ends: string[] = [];
    const ended = (error: Error | null): void => {
      ends.push(error === null ? 'cut' : 'failed');
    };
    journal.truncatePrefix(11 as LogIndex, ended);
    disk.runAll();
    disk.setFaults(({ kind }) => (kind === 'syncDirectory' ? 'EIO' : undefined));
    assert.equal(journal.truncatePrefix(11 as LogIndex, ended), true);
    journal.close(() => ends.push('closed'));
    assert.deepEqual(ends, ['cut']);
    disk.runAll();
    assert.deepEqual(ends, ['cut', 'closed', 'failed']);
    assert.equal(journal.truncatePrefix(11 as LogIndex, ended), false);
  });
});
