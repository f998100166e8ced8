import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import * as fc from 'fast-check';
import type { HardState, LogEntry } from '../raft/index.js';
import type { CommittedRange } from './index.js';
import {
  JournalHarness,
  readSimulatedFile,
  TEST_JOURNAL_DIRECTORY,
  testHardState,
  testLogEntry,
} from './journal.fixture.js';

type Write = readonly [LogEntry[], HardState | null];

const SEGMENT_SIZES = [1 << 20, 4096 + 1, 4096 + 300];

/** A write with one entry, whose data is `<INDEX.TERM>`. */
function write(index: number, term: number, commit?: number): Write {
  const entries = [testLogEntry(index, term, `<${index}.${term}>`)];
  return [entries, commit === undefined ? null : testHardState(term, 0, commit)];
}

/** Makes the writes, damages those with the named entries, and returns a function that reads a range. */
function readerOf(writes: readonly Write[], damaged: readonly string[], segmentBytes: number) {
  const disk = new SimulatedDisk();
  const { journal } = new JournalHarness(disk, 1, { segmentBytes });
  journal.initialize(7);
  for (const [entries, hardState] of writes) {
    journal.append(entries, hardState);
    disk.runAll();
  }
  for (const name of disk.list(TEST_JOURNAL_DIRECTORY)) {
    const path = `${TEST_JOURNAL_DIRECTORY}/${name}`;
    const offsets = damaged.map((entry) => readSimulatedFile(disk, path).indexOf(`<${entry}>`));
    for (const offset of offsets) if (offset >= 0) disk.damage(path, offset, 1);
  }
  return (firstIndex: number, lastIndex: number, lastTerm: number) =>
    journal.readCommitted({ firstIndex, lastIndex, lastTerm } as CommittedRange);
}

const TERM_ONE = [1, 2, 3, 4, 5].map((index) => write(index, 1));

for (const [name, writes, damaged, range, expected] of [
  ['entries of the last term need no commit index', TERM_ONE, [], [2, 4, 1], '2.1'],
  ['entries before damage are sent', TERM_ONE, ['3.1'], [2, 5, 1], '2.1'],
  ['entries after damage are sent', TERM_ONE, ['3.1'], [4, 5, 1], '4.1'],
  ['a damaged entry is not sent', TERM_ONE, ['3.1'], [3, 5, 1], undefined],
  ['an entry above the log is not sent', TERM_ONE, [], [6, 7, 1], undefined],
  ['an entry of an older term is not sent without a proof', TERM_ONE, [], [2, 9, 2], undefined],
  ['a commit index is a proof', [...TERM_ONE, write(6, 1, 2)], [], [2, 9, 2], '2.1'],
  ['a later entry of the last term is a proof', [...TERM_ONE, write(6, 2)], [], [2, 9, 2], '2.1'],
  ['a replaced entry is not sent', [...TERM_ONE, write(2, 2), write(3, 3)], [], [2, 9, 3], '2.2'],
  ['a proof counts across damage within a term', [...TERM_ONE, write(6, 1, 5)], ['3.1'], [2, 9, 2], '2.1'],
] satisfies [string, Write[], string[], [number, number, number], string | undefined][]) {
  test(name, () => {
    for (const segmentBytes of SEGMENT_SIZES) {
      const [first] = readerOf(writes, damaged, segmentBytes)(range[0], range[1], range[2]).entries;
      assert.equal(first && `${first.index}.${first.term}`, expected);
    }
  });
}

test('an entry is not sent if damage may hide its replacement', () => {
  const writes = [write(1, 1), write(2, 1), write(2, 2), write(3, 2, 3)];
  assert.deepEqual(readerOf(writes, ['2.2'], 1 << 20)(2, 3, 2).entries, []);
});

test('a result ends after 4 MiB', () => {
  const writes = [1, 2, 3, 4, 5, 6].map((index): Write => [[testLogEntry(index, 1, Buffer.alloc(1 << 20))], null]);
  assert.equal(readerOf(writes, [], 16 << 20)(1, 6, 1).entries.length, 4);
});

test('whatever is replaced and damaged, only committed entries are sent, and an intact journal sends all', async () => {
  const step = fc.record({ replaces: fc.option(fc.nat(3), { freq: 2 }), commits: fc.nat(2), damages: fc.nat(5) });
  await fc.assert(
    fc.property(
      fc.array(step, { minLength: 1, maxLength: 14, size: 'max' }),
      fc.constantFrom(...SEGMENT_SIZES),
      (steps, size) => {
        const terms: number[] = [];
        const writes: Write[] = [];
        const damaged: string[] = [];
        let [term, commit] = [1, 0];
        for (const { replaces, commits, damages } of steps) {
          if (replaces !== null && replaces > 0) {
            terms.length = Math.max(commit, terms.length - replaces + 1);
            term++;
          }
          terms.push(term);
          commit = Math.min(terms.length, commit + commits);
          writes.push(write(terms.length, term, commit));
          if (damages === 0) damaged.push(`${terms.length}.${term}`);
        }
        const [intact, broken] = [readerOf(writes, [], size), readerOf(writes, damaged, size)];
        for (let last = 1; last <= terms.length; last++) {
          for (let first = 1; first <= last; first++) {
            const results = [intact, broken].map((read) => read(first, last, terms[last - 1]!));
            if (last <= commit || terms[last - 1] === term) assert.notEqual(results[0]!.entries.length, 0);
            for (const { previousTerm, entries } of results) {
              const expected = terms.slice(first - 1, last).map((each, at) => `<${first + at}.${each}>`);
              assert.deepEqual(
                entries.map(({ data }) => `${data}`),
                expected.slice(0, entries.length),
              );
              if (entries.length > 0) assert.ok([0, terms[first - 2]].includes(previousTerm));
            }
          }
        }
      },
    ),
  );
});
