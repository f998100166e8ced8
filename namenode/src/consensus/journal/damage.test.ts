import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex } from '@rfs/base/ids';
import { encodeMembership, LogEntryKind, singleNodeMembership } from '../raft/index.js';
import { type Journal, JournalCorruption } from './index.js';
import {
  formatJournalEntries,
  JournalHarness,
  lastSegmentPath,
  openTestJournal,
  readSimulatedFile,
  TEST_JOURNAL_DIRECTORY,
  testHardState,
  testLogEntry,
} from './journal.fixture.js';

describe('damage', () => {
  function threeBatches(lastCommit = 0): { disk: SimulatedDisk; size: number } {
    const disk = new SimulatedDisk();
    const { journal } = openTestJournal(disk);
    for (let i = 1; i <= 3; i++) {
      journal.append([testLogEntry(i, 1)], testHardState(1, 7, i === 3 ? lastCommit : 0));
      disk.runAll();
    }
    return { disk, size: journal.sizeBytes };
  }

  test('a broken byte in an uncommitted entry below a synced offset prevents the start, and the error names file and offset', () => {
    const frame = 4096;
    for (let at = 0; at < 256; at++) {
      const { disk, size } = threeBatches();
      const path = lastSegmentPath(disk);
      const last = frame + (2 * (size - frame)) / 3;
      if (frame + at >= last) break;
      const padding = readSimulatedFile(disk, path)[frame + at] === 0;
      disk.damage(path, frame + at, 0x41);
      const start = (): unknown => openTestJournal(disk);
      if (padding && isPadding(at, (size - frame) / 3)) assert.doesNotThrow(start);
      else {
        assert.throws(start, (error: unknown) => {
          assert.ok(error instanceof JournalCorruption, String(error));
          assert.equal(error.path, path);
          assert.ok(error.offset <= frame + at && error.offset >= frame);
          assert.match(error.message, /damaged at byte \d+/);
          return true;
        });
      }
    }
  });

  test('a corrupt last write is reported as lost until the loss is cleared, and is identified by its intact header', () => {
    const lossAfter = (damage: (disk: SimulatedDisk, path: string, size: number) => void) => {
      const { disk, size } = threeBatches();
      damage(disk, lastSegmentPath(disk), size);
      const { loss } = openTestJournal(disk, { dispensableIndex: Number.POSITIVE_INFINITY }).journal;
      const { journal } = openTestJournal(disk);
      assert.deepEqual(journal.loss, loss);
      journal.setLoss(undefined);
      assert.equal(openTestJournal(disk).journal.loss, undefined);
      return loss;
    };
    assert.equal(
      lossAfter(() => undefined),
      undefined,
    );
    assert.deepEqual(
      lossAfter((disk, path, size) => disk.damage(path, size - 12)),
      { term: 1, lastIndex: 3, lastTerm: 1 },
    );
    assert.equal(
      lossAfter((disk, path, size) => disk.damage(path, size - (size - 4096) / 3 + 40)),
      'unknown',
    );
    assert.equal(
      lossAfter((disk, path) => disk.open(path).truncateSync(4096 + 70)),
      'unknown',
    );
  });

  test('a scrub finds damage in the header and in the last frame of an open journal', () => {
    for (const at of [6, -12]) {
      const { disk, size } = threeBatches();
      const { journal } = openTestJournal(disk);
      Array.from(journal.scrub());
      disk.damage(lastSegmentPath(disk), (size + at) % size);
      assert.equal(journal.damage?.cause.path, undefined);
      Array.from(journal.scrub());
      assert.equal(journal.damage?.cause.path, lastSegmentPath(disk));
      if (at > 0)
        assert.throws(() => openTestJournal(disk), JournalCorruption, 'a damaged version is no newer release');
    }
  });

  test('a sole voter refuses damage in any byte of its last write, and changes nothing', () => {
    const { size } = threeBatches();
    const start = size - (size - 4096) / 3;
    // The frame ends with one byte of padding.
    for (let at = start; at < size - 1; at++) {
      const { disk } = threeBatches(2);
      const path = lastSegmentPath(disk);
      disk.damage(path, at);
      const before = readSimulatedFile(disk, path);
      assert.throws(() => openTestJournal(disk, { dispensableIndex: 2 }), /its last write is damaged/, `byte ${at}`);
      assert.deepEqual([lastSegmentPath(disk), readSimulatedFile(disk, path)], [path, before]);
    }
  });

  test('a sole voter drops a last write that has ended at any byte', () => {
    const { size } = threeBatches(2);
    for (let at = size - (size - 4096) / 3; at < size - 1; at++) {
      const { disk } = threeBatches(2);
      const path = lastSegmentPath(disk);
      const bytes = readSimulatedFile(disk, path);
      for (let unwritten = at; unwritten < size; unwritten++) disk.damage(path, unwritten, bytes[unwritten]!);
      assert.equal(openTestJournal(disk).journal.lastIndex, 2, `byte ${at}`);
    }
  });

  test('a sole voter drops a damaged last write whose entries the store has', () => {
    const { disk, size } = threeBatches();
    disk.damage(lastSegmentPath(disk), size - 12);
    const { journal } = openTestJournal(disk, { dispensableIndex: 3 });
    assert.equal(journal.lastIndex, 2);
    journal.append([testLogEntry(3, 2, 'again')], null);
    disk.runAll();
    assert.deepEqual(formatJournalEntries(openTestJournal(disk).journal), ['1.1:entry 1', '2.1:entry 2', '3.2:again']);
  });

  test('whole frames after a partly written frame of the same write never come back', () => {
    const disk = new SimulatedDisk();
    const options = { frameBytes: 100 };
    const { journal } = openTestJournal(disk, options);
    journal.append([testLogEntry(1, 1, 'x'.repeat(80)), testLogEntry(2, 1, 'y'.repeat(80))], null);
    disk.runAll();
    disk.damage(lastSegmentPath(disk), 4096 + 60);
    const again = openTestJournal(disk, { ...options, dispensableIndex: 2 }).journal;
    assert.equal(again.lastIndex, 0);
    again.append([testLogEntry(1, 2, 'z'.repeat(80))], null);
    disk.runAll();
    assert.deepEqual(formatJournalEntries(openTestJournal(disk, options).journal), [`1.2:${'z'.repeat(80)}`]);
  });

  test('a damaged header, a missing segment and a segment of another journal prevent the start before the commit', () => {
    const options = { segmentBytes: 4096 + 100 };
    const segments = (): SimulatedDisk => {
      const disk = new SimulatedDisk();
      const { journal } = openTestJournal(disk, options);
      for (let i = 1; i <= 6; i++) {
        journal.append([testLogEntry(i, 1)], null);
        disk.runAll();
      }
      return disk;
    };
    const damaged = segments();
    damaged.damage(lastSegmentPath(damaged), 30);
    assert.throws(() => openTestJournal(damaged), JournalCorruption);
    const missing = segments();
    missing.removeSync(`${TEST_JOURNAL_DIRECTORY}/${missing.list(TEST_JOURNAL_DIRECTORY).sort()[1]}`);
    assert.throws(() => openTestJournal(missing), JournalCorruption);
    const mixed = segments();
    const second = mixed.list(TEST_JOURNAL_DIRECTORY).sort()[1]!;
    mixed.removeSync(`${TEST_JOURNAL_DIRECTORY}/${second}`);
    const other = new SimulatedDisk();
    const foreign = new JournalHarness(other, 99, options);
    foreign.journal.initialize(7);
    for (let i = 1; i <= 6; i++) {
      foreign.journal.append([testLogEntry(i, 1)], null);
      other.runAll();
    }
    mixed
      .open(`${TEST_JOURNAL_DIRECTORY}/${second}`)
      .write([readSimulatedFile(other, `${TEST_JOURNAL_DIRECTORY}/${second}`)], 0, () => {});
    mixed.runAll();
    assert.throws(() => openTestJournal(mixed), /belongs to another journal/);
  });

  test('an old segment that is corrupt is found when it is read', () => {
    const disk = new SimulatedDisk();
    const options = { segmentBytes: 4096 + 100 };
    const { journal } = openTestJournal(disk, options);
    for (let i = 1; i <= 6; i++) {
      journal.append([testLogEntry(i, 1)], null);
      disk.runAll();
    }
    disk.damage(`${TEST_JOURNAL_DIRECTORY}/${disk.list(TEST_JOURNAL_DIRECTORY).sort()[0]}`, 4096 + 70);
    const again = openTestJournal(disk, options).journal;
    assert.throws(() => again.verify(1 as LogIndex), JournalCorruption);
  });

  describe('damage before the end', () => {
    const membership = (index: number, term: number, text: string) => ({
      ...testLogEntry(index, term, text),
      kind: LogEntryKind.membership,
    });
    const committing = (index: number): Write => [[testLogEntry(index, 1)], testHardState(1, 7, index - 1)];
    const founding: Write = [[membership(1, 1, 'founders')], testHardState(1, 7, 1)];
    type Write = Parameters<Journal['append']>;

    /** Makes each write on its own, and then flips a bit in each of the texts. */
    function damaged(writes: readonly Write[], texts: readonly string[], segmentBytes?: number): SimulatedDisk {
      const disk = new SimulatedDisk();
      const { journal } = openTestJournal(disk, segmentBytes === undefined ? {} : { segmentBytes });
      for (const write of writes) {
        journal.append(...write);
        disk.runAll();
      }
      for (const path of disk.list(TEST_JOURNAL_DIRECTORY).map((name) => `${TEST_JOURNAL_DIRECTORY}/${name}`)) {
        const bytes = readSimulatedFile(disk, path);
        for (const text of texts) if (bytes.includes(text, 4096)) disk.damage(path, bytes.indexOf(text, 4096));
      }
      return disk;
    }

    test('the log begins after the last damage in any segment, also after a restart, until the damage is dropped', () => {
      const writes = [founding, ...[2, 3, 4, 5, 6, 7, 8, 9].map(committing)];
      for (const segmentBytes of [undefined, 4096 + 1, 4096 + 300, 4096 + 700]) {
        const disk = damaged(writes, ['entry 2', 'entry 5'], segmentBytes);
        const start = (): Journal => {
          const { journal } = openTestJournal(disk);
          journal.verify(1 as LogIndex);
          assert.deepEqual(
            [formatJournalEntries(journal), journal.term(5 as LogIndex), journal.hardState, journal.loss],
            [[6, 7, 8, 9].map((index) => `${index}.1:entry ${index}`), 1, testHardState(1, 7, 8), undefined],
          );
          assert.equal(Buffer.from(journal.memberships.at(-1)!.data).toString(), 'founders');
          assert.throws(() => journal.read(5 as LogIndex, 6 as LogIndex, 100), JournalCorruption);
          return journal;
        };
        start().sealDamage();
        disk.runAll();
        const journal = start();
        const { lastIndex } = journal.damage!;
        while (journal.truncatePrefix((lastIndex + 1) as LogIndex, assert.ifError)) disk.runAll();
        const again = openTestJournal(disk).journal;
        Array.from(again.scrub());
        assert.deepEqual([journal.damage, again.damage, again.firstIndex], [undefined, undefined, lastIndex + 1]);
      }
    });

    test('damage does not hide the entries of a later segment that has replaced those of an intact one', () => {
      const appended = [3, 4].map((index): Write => [[testLogEntry(index, 1)], null]);
      const disk = damaged(
        [founding, committing(2), ...appended, [[testLogEntry(3, 2, 'new')], null]],
        ['entry 3'],
        4096 + 1,
      );
      const { journal } = openTestJournal(disk);
      journal.readAhead(Number.POSITIVE_INFINITY);
      assert.deepEqual([journal.term(2 as LogIndex), journal.term(3 as LogIndex)], [1, 2]);
    });

    test('the log begins after a later membership if the damage hides one', () => {
      const change: Write = [[membership(3, 1, 'successors')], null];
      const disk = damaged([founding, committing(2), change, committing(4)], ['founders']);
      const { firstIndex, memberships } = openTestJournal(disk).journal;
      assert.deepEqual([firstIndex, memberships.map(({ data }) => `${Buffer.from(data)}`)], [4, ['successors']]);
    });

    for (const [hidden, ...writes] of [
      ['the newest membership', [[membership(2, 1, 'damaged')], null], committing(3), committing(4)],
      ['a vote', [[testLogEntry(2, 2, 'damaged')], testHardState(2, 9, 2)], [[testLogEntry(3, 2)], null]],
      ['an uncommitted entry', [[testLogEntry(2, 1, 'damaged')], null], [[], testHardState(2, 9, 1)]],
      [
        'the removal of a membership',
        [[membership(2, 1, 'removed')], null],
        [[testLogEntry(2, 2, 'damaged')], null],
        [[testLogEntry(3, 2)], testHardState(2, 9, 3)],
      ],
    ] satisfies [string, ...Write[]][]) {
      test(`the start is refused if the damage hides ${hidden}`, () => {
        assert.throws(
          () => openTestJournal(damaged([founding, ...(writes as Write[])], ['damaged'])),
          JournalCorruption,
        );
      });
    }
  });

  test('an unreadable page is recorded as damage, and is dropped with the entries before it', () => {
    for (const [at, position, restarts] of [
      [1, 30, true],
      [1, 4100, true],
      [1, 4100, false],
      [3, 4100, false],
    ] as const) {
      const disk = new SimulatedDisk();
      let { journal } = openTestJournal(disk, { segmentBytes: 4096 + 1 });
      for (let i = 1; i <= 4; i++) {
        journal.append([testLogEntry(i, 1)], testHardState(1, 7, i));
        disk.runAll();
      }
      disk.makeUnreadable(`${TEST_JOURNAL_DIRECTORY}/${disk.list(TEST_JOURNAL_DIRECTORY).sort()[at]}`, position);
      if (restarts) ({ journal } = openTestJournal(disk));
      Array.from(journal.scrub());
      journal.sealDamage();
      disk.runAll();
      assert.equal(journal.damage?.lastIndex, at + 1);
      assert.equal(openTestJournal(disk).journal.term((at + 1) as LogIndex), 1);
      while (journal.truncatePrefix((at + 2) as LogIndex, assert.ifError)) disk.runAll();
      for (const { damage, firstIndex, lastIndex, hardState } of [journal, openTestJournal(disk).journal])
        assert.deepEqual([damage, firstIndex, lastIndex, hardState.vote], [undefined, at + 2, 4, 7]);
    }
  });

  test('an unreadable end is truncated only if other voters have its entries', () => {
    const withUnreadableEnd = (others: number[]): SimulatedDisk => {
      const disk = new SimulatedDisk();
      const { journal } = openTestJournal(disk);
      const data = encodeMembership({ ...singleNodeMembership(journal.owner), voters: [journal.owner, ...others] });
      for (const entry of [
        { ...testLogEntry(1, 1), kind: LogEntryKind.membership, data },
        testLogEntry(2, 1, 'z'.repeat(5000)),
      ]) {
        journal.append([entry], null);
        disk.runAll();
      }
      disk.makeUnreadable(lastSegmentPath(disk), 2 * 4096);
      return disk;
    };
    assert.equal(openTestJournal(withUnreadableEnd([98, 99])).journal.lastIndex, 1);
    const sole = withUnreadableEnd([]);
    for (let start = 0; start < 2; start++) assert.throws(() => openTestJournal(sole), /the disk cannot read its end/);
  });

  test('a segment is not truncated if much of it is unreadable', () => {
    const disk = new SimulatedDisk();
    openTestJournal(disk).journal.append([testLogEntry(1, 1)], null);
    disk.runAll();
    for (let page = 1; page < 10; page++) disk.makeUnreadable(lastSegmentPath(disk), page * 4096);
    assert.throws(() => openTestJournal(disk), /the disk cannot read it/);
  });
});

/** True for the padding bytes of a frame of `length`, which no checksum covers. */
function isPadding(at: number, length: number): boolean {
  const content = 24 + 'entry 1'.length + 32;
  return at % length >= 64 + content;
}
