import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import type { CommittedEntries } from '../journal/index.js';
import { readSimulatedFile } from '../journal/journal.fixture.js';
import type { LogEntry, PeerId } from '../raft/index.js';
import { SimulatedRaftGroup } from './group.fixture.js';
import type { CommittedEntryFetcher, StateTransfer } from './index.js';
import {
  HARNESS_JOURNAL_DIRECTORY,
  proposeTestCommands,
  RecordingApplier,
  ResponseRecorder,
} from './replicator-harness.fixture.js';

const COMMANDS = ['first', 'second', 'third', 'fourth', 'fifth', 'sixth'];

/** A group whose members have restarted with empty states, and with damage in the write of the given command. No snapshots can be fetched. */
function restartedGroup(
  damaged: readonly (string | undefined)[],
  change = (response: CommittedEntries) => response,
  lagging?: PeerId,
) {
  const group = new SimulatedRaftGroup([1, 2, 3]);
  if (lagging !== undefined) group.down.add(lagging);
  group.run(3000);
  for (const command of COMMANDS) {
    proposeTestCommands(group.leader!, new ResponseRecorder(), command);
    group.run(200);
  }
  group.down.clear();
  const transfer: StateTransfer = {
    fetch: (_requirement, _from, done) => done(null),
    install: () => {},
    close: () => {},
  };
  const fetchEntries: CommittedEntryFetcher = (from, range, done) =>
    done(
      group.down.has(from)
        ? failure('ConnectException', 'down')
        : change(group.benches.get(from)!.replicator.readCommitted(range)),
    );
  for (const [at, command] of damaged.entries()) {
    const id: PeerId = at + 1;
    const disk = group.disks.get(id)!.crash(seededRandom(id));
    const path = `${HARNESS_JOURNAL_DIRECTORY}/${disk.list(HARNESS_JOURNAL_DIRECTORY)[0]}`;
    if (command !== undefined) disk.damage(path, readSimulatedFile(disk, path).indexOf(command), 1);
    group.disks.set(id, disk);
    group.appliers.set(id, Object.assign(new RecordingApplier(), { appliedTerm: 0 }));
    group.open(id, { fetchEntries, transfer }).start();
  }
  return { group, first: group.benches.get(1)!.replicator };
}

test('members whose journals are damaged in different entries fill their gaps from each other', () => {
  const { group } = restartedGroup(['first', 'second', 'fourth']);
  group.run(5000);
  assert.ok(group.leader);
  for (const { commands } of group.appliers.values()) assert.deepEqual(commands, COMMANDS);
});

test('a member with a gap names the member that is down, and offers no start of its journal', () => {
  const { group, first } = restartedGroup(['second', 'second', undefined]);
  group.down.add(3);
  group.run(5000);
  assert.deepEqual([first.gap?.absentMembers, group.leader, first.retention.journalStart], [[3], undefined, undefined]);
  group.down.clear();
  group.run(5000);
  assert.deepEqual(group.appliers.get(1)!.commands, COMMANDS);
  assert.equal(first.retention.journalStart, undefined);
  first.compactBelow(first.appliedIndex);
  assert.ok(first.retention.journalStart);
});

for (const [name, fields] of Object.entries({
  'a wrong index': { index: 1 },
  'a lower term': { term: 0 },
  'a higher term': { term: 9 },
  'an unknown kind': { kind: 9 },
})) {
  test(`an entry with ${name} is not applied`, () => {
    const { group, first } = restartedGroup(['second', undefined, undefined], ({ previousTerm, entries }) => ({
      previousTerm,
      entries: entries.map((entry) => ({ ...entry, ...fields }) as LogEntry),
    }));
    group.run(3000);
    assert.deepEqual([first.gap?.absentMembers, group.appliers.get(1)!.commands], [[], ['first']]);
  });
}

test('entries that follow another entry than the last applied one are not applied', () => {
  const { group } = restartedGroup(
    ['second', undefined, undefined],
    ({ entries }) => ({ previousTerm: 1, entries }) as CommittedEntries,
  );
  group.run(3000);
  assert.deepEqual(group.appliers.get(1)!.commands, ['first']);
});

test('a follower that gets no snapshot for hidden entries appends them from the other members', () => {
  const { group } = restartedGroup(['second', 'fourth', undefined], undefined, 3);
  group.run(8000);
  assert.deepEqual(group.appliers.get(3)!.commands, COMMANDS);
  assert.equal(group.benches.get(3)!.replicator.firstIndex, 1);
});
