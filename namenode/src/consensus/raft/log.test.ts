import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogIndex, Term } from '@rfs/base/ids';
import { RaftLog } from './log.js';
import { type LogEntry, LogEntryKind } from './types.js';

const COUNT = 1000;
const TERM = 1 as Term;

function entryOf(index: number): LogEntry {
  return { index: index as LogIndex, term: TERM, kind: LogEntryKind.normal, data: new Uint8Array(100) };
}

test('members that are behind at different places share the entries that were read ahead from the journal', () => {
  let reads = 0;
  const saved = {
    firstIndex: 1 as LogIndex,
    lastIndex: COUNT as LogIndex,
    term: () => TERM,
    read: (from: LogIndex, to: LogIndex) => {
      reads++;
      return Array.from({ length: to - from }, (_, i) => entryOf(from + i));
    },
  };
  const log = new RaftLog(saved, { term: TERM, vote: 0, commit: COUNT as LogIndex }, COUNT as LogIndex, 0);
  for (let step = 0; step < 50; step++) {
    for (const place of [1, 300, 600]) {
      const from = (place + 4 * step) as LogIndex;
      const entries = log.slice(from, COUNT as LogIndex, 400);
      assert.deepEqual(
        entries.map(({ index }) => index),
        [from, from + 1, from + 2, from + 3],
      );
    }
  }
  assert.ok(reads <= 3, `${reads} reads`);
});

test('saved and applied entries leave memory once all others have them, or when there are too many', () => {
  const read: number[] = [];
  const saved = {
    firstIndex: 1 as LogIndex,
    lastIndex: 0 as LogIndex,
    term: () => TERM,
    read: (from: LogIndex, to: LogIndex) => {
      read.push(from);
      return Array.from({ length: to - from }, (_, i) => entryOf(from + i));
    },
  };
  const log = new RaftLog(saved, { term: 0 as Term, vote: 0, commit: 0 as LogIndex }, 0 as LogIndex, 1000);
  const readsOf = (index: number): number => {
    read.length = 0;
    assert.equal(log.slice(index as LogIndex, index as LogIndex, 1)[0]?.index, index);
    return read.length;
  };
  log.setMinMatch(0);
  for (let index = 1; index <= 3; index++) log.push(entryOf(index));
  log.takeUnsaved();
  log.commitTo(3 as LogIndex);
  log.markSaved(3 as LogIndex, TERM);
  log.markApplied(3 as LogIndex);
  assert.equal(readsOf(1), 0, 'another member does not have it yet');
  log.setMinMatch(2);
  assert.equal(readsOf(2), 1);
  assert.equal(readsOf(3), 0);
  for (let index = 4; index <= 20; index++) log.push(entryOf(index));
  log.takeUnsaved();
  log.commitTo(20 as LogIndex);
  log.markSaved(20 as LogIndex, TERM);
  assert.equal(readsOf(4), 0, 'not applied');
  log.markApplied(20 as LogIndex);
  assert.equal(readsOf(4), 1, 'too many entries are kept for others');
  assert.equal(readsOf(20), 0);
});

test('saved entries that are not applied also leave memory when there are far too many', () => {
  const data = new Uint8Array(1 << 20);
  const read: number[] = [];
  const saved = {
    firstIndex: 1 as LogIndex,
    lastIndex: 0 as LogIndex,
    term: () => TERM,
    read: (from: LogIndex) => {
      read.push(from);
      return [{ ...entryOf(from), data }];
    },
  };
  const log = new RaftLog(saved, { term: 0 as Term, vote: 0, commit: 0 as LogIndex }, 0 as LogIndex, 0);
  for (let index = 1; index <= 100; index++) log.push({ ...entryOf(index), data });
  log.takeUnsaved();
  log.commitTo(100 as LogIndex);
  log.markSaved(100 as LogIndex, TERM);
  for (let index = 1; index <= 100; index++) log.slice(index as LogIndex, index as LogIndex, 1);
  assert.ok(read.length > 30 && read.length < 40, `${read.length} of 100 MiB are read back for applying`);
});

test('a log that is reset to a snapshot is durable up to that snapshot, and no further', () => {
  for (const snapshot of [5, 2 * COUNT] as LogIndex[]) {
    const saved = { firstIndex: 1 as LogIndex, lastIndex: COUNT as LogIndex, term: () => TERM, read: () => [] };
    const log = new RaftLog(saved, { term: TERM, vote: 0, commit: 0 as LogIndex }, 0 as LogIndex, 0);
    log.restore(snapshot);
    assert.deepEqual([log.saved, log.lastIndex, log.hasUnsaved], [snapshot, snapshot, false]);
  }
});
