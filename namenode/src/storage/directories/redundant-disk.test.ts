import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type DiskFault, PowerLost, SimulatedDisk } from '@rfs/base/disk';
import { seededRandom } from '@rfs/base/system';
import {
  formatJournalEntries,
  JournalHarness,
  testHardState,
  testLogEntry,
} from '../../consensus/journal/journal.fixture.js';
import { RedundantDisk } from './redundant-disk.js';

const ENTRIES = 12;

/** Appends to a journal in /a and /b, over several segments, with one fault in the operation with this number. */
function append(seed: number, faultAt: number, fault: DiskFault) {
  const disk = new SimulatedDisk();
  for (const directory of ['/a/journal', '/b/journal']) new JournalHarness(disk, seed, { directory });
  const failed: string[] = [];
  const set = {
    first: '/a',
    redundant: ['/b'],
    fail: (directory: string) => {
      set.redundant = [];
      failed.push(directory);
    },
  };
  const watched = new JournalHarness(new RedundantDisk(disk, set), seed, {
    directory: '/a/journal',
    segmentBytes: 4400,
  });
  let operations = 0;
  let faultyPath: string | undefined;
  disk.setFaults(({ path }) => {
    if (++operations !== faultAt) return undefined;
    faultyPath = path;
    return fault;
  });
  watched.journal.initialize(1);
  try {
    for (let index = 1; index <= ENTRIES; index++) {
      watched.journal.append([testLogEntry(index, 1)], testHardState(1, 1, index - 1));
      disk.runAll();
    }
  } catch (error) {
    if (!(error instanceof PowerLost)) throw error;
  }
  const after = disk.crash(seededRandom(seed));
  const entriesIn = (root: string) =>
    formatJournalEntries(new JournalHarness(after, seed, { directory: `${root}/journal` }).journal).length;
  return { watched, failed, faultyPath, entriesIn };
}

test('after a power loss at any moment, each directory alone has all entries that were reported as durable', () => {
  for (let at = 1; ; at++) {
    const { watched, faultyPath, entriesIn } = append(at, at, 'stop');
    for (const root of ['/a', '/b']) assert.ok(entriesIn(root) >= watched.durableTicket, `${root}, operation ${at}`);
    if (faultyPath !== undefined) continue;
    assert.equal(watched.durableTicket, ENTRIES);
    break;
  }
});

test('an error in a redundant name directory excludes it, and an error in the first directory stops the journal', () => {
  for (let at = 1; ; at++) {
    const { watched, failed, faultyPath, entriesIn } = append(at, at, 'EIO');
    if (faultyPath === undefined) break;
    if (faultyPath.startsWith('/b'))
      assert.deepEqual([failed, watched.failures, entriesIn('/a')], [['/b'], [], ENTRIES]);
    else {
      assert.deepEqual([failed, watched.failures.length], [[], 1]);
      assert.ok(entriesIn('/b') >= watched.durableTicket);
    }
  }
});
