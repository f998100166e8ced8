import { SimulatedDisk } from '@rfs/base/disk';
import type { LogIndex, Term } from '@rfs/base/ids';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { Journal } from '../journal/index.js';
import { encodeMembership, LogEntryKind, type PeerId, type RaftMessage } from '../raft/index.js';
import { encodeRoster, type ReplicatorOptions } from './index.js';
import { HARNESS_JOURNAL_DIRECTORY, RecordingApplier, ReplicatorHarness } from './replicator-harness.fixture.js';

export const TEST_RAFT_TICK_MS = 50;
export const TEST_ELECTION_TICKS = 10;

/** The description of a member in its group. */
export function testRaftMember(id: PeerId) {
  return { id, name: `n${id}`, role: 'namenode' as const, rpc: `n${id}:8020`, http: `n${id}:9870` };
}

/** A disk with the journal of `owner` in a group of `voters`. */
function foundedDisk(owner: PeerId, voters: readonly PeerId[]): SimulatedDisk {
  const disk = new SimulatedDisk();
  const observer = { durable: () => {}, full: () => {}, failed: () => {}, wrote: () => {} };
  const clock = new VirtualClock();
  const journal = Journal.open({
    disk,
    directory: HARNESS_JOURNAL_DIRECTORY,
    random: seededRandom(owner),
    clock,
    observer,
  });
  journal.initialize(owner);
  const lastId = Math.max(...voters);
  const context = encodeRoster({ clusterId: 'CID-test', lastId, members: voters.map(testRaftMember) });
  const membership = encodeMembership({ voters, outgoing: [], learners: [], learnersNext: [], context });
  const term = 1 as Term;
  journal.append(
    [
      { index: 1 as LogIndex, term, kind: LogEntryKind.identity, data: Buffer.from('CID-test') },
      { index: 2 as LogIndex, term, kind: LogEntryKind.membership, data: membership },
    ],
    { term, vote: 0, commit: 2 as LogIndex },
  );
  disk.runAll();
  return disk;
}

/** Members on simulated disks and clocks. The network loses only messages to members that are down. */
export class SimulatedRaftGroup {
  readonly disks = new Map<PeerId, SimulatedDisk>();
  readonly appliers = new Map<PeerId, RecordingApplier>();
  readonly benches = new Map<PeerId, ReplicatorHarness>();
  /** Members that neither send nor receive, and whose time does not advance. */
  readonly down = new Set<PeerId>();
  /** All messages that were sent so far. */
  readonly sent: RaftMessage[] = [];
  private messages: RaftMessage[] = [];

  constructor(voters: readonly PeerId[], overrides: Partial<ReplicatorOptions> = {}) {
    for (const id of voters) {
      this.disks.set(id, foundedDisk(id, voters));
      this.appliers.set(id, new RecordingApplier());
      this.open(id, overrides).start();
    }
  }

  /** Opens a member from its disk. The disk is empty for a member that joins. */
  open(id: PeerId, overrides: Partial<ReplicatorOptions> = {}): ReplicatorHarness {
    const disk = this.disks.get(id) ?? new SimulatedDisk();
    const applier = this.appliers.get(id) ?? new RecordingApplier();
    this.disks.set(id, disk);
    this.appliers.set(id, applier);
    const send = (messages: readonly RaftMessage[]): void => {
      this.messages.push(...messages);
      this.sent.push(...messages);
    };
    const peers = { send, tickMs: TEST_RAFT_TICK_MS, electionTicks: TEST_ELECTION_TICKS };
    const harness = new ReplicatorHarness(disk, applier, {
      alone: false,
      peers,
      random: seededRandom(id),
      ...overrides,
    });
    this.benches.set(id, harness);
    return harness;
  }

  /** Advances the virtual time for all members that are up, and does the work that becomes due. */
  run(durationMs: number): void {
    for (let passed = 0; passed < durationMs; passed += TEST_RAFT_TICK_MS) {
      for (const [id, harness] of this.benches) if (!this.down.has(id)) harness.clock.advance(TEST_RAFT_TICK_MS);
      this.settle();
    }
  }

  /** The member that leads and serves; undefined when there is none. */
  get leader(): ReplicatorHarness | undefined {
    return [...this.benches].find(([id, harness]) => !this.down.has(id) && harness.replicator.leading)?.[1];
  }

  /** The followers that are up. */
  get followers(): ReplicatorHarness[] {
    return [...this.benches]
      .filter(([id, harness]) => !this.down.has(id) && harness !== this.leader)
      .map(([, each]) => each);
  }

  settle(): void {
    for (let moved = true; moved;) {
      moved = false;
      for (const [id, harness] of this.benches) {
        if (this.down.has(id)) continue;
        if (harness.turns.run()) moved = true;
        while (this.disks.get(id)?.step() === true) moved = true;
      }
      for (const message of this.messages.splice(0)) {
        moved = true;
        if (!this.down.has(message.to)) this.benches.get(message.to)?.replicator.receiveAll([message]);
      }
    }
  }
}
