import type { SimulatedDisk } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { type LogEntry, LogEntryKind } from '../raft/index.js';
import type { Defer, LogApplier, ProposalSink, ReplicatorOptions } from './index.js';
import { RaftReplicator } from './index.js';

export const HARNESS_JOURNAL_DIRECTORY = '/name/journal';

/** A state machine that keeps a list of the commands it received. */
export class RecordingApplier implements LogApplier {
  appliedIndex = 0 as LogIndex;
  congested = false;
  commands: string[];
  identity = '';
  readonly batches: number[] = [];

  constructor(commands: string[] = [], appliedIndex = 0) {
    this.commands = commands;
    this.appliedIndex = appliedIndex as LogIndex;
  }

  applyBatch(entries: readonly LogEntry[], results: unknown[]): undefined {
    this.batches.push(entries.length);
    for (const [i, { index, kind, data }] of entries.entries()) {
      if (index !== this.appliedIndex + 1) throw new Error(`entry ${index} after ${this.appliedIndex}`);
      this.appliedIndex = index;
      const text = Buffer.from(data).toString();
      if (kind === LogEntryKind.identity) this.identity = text;
      if (kind === LogEntryKind.normal) this.commands.push(text);
      if (text === 'throw') throw new Error('the state machine broke');
      results[i] = `did ${text}`;
    }
  }
}

/** An event loop whose turns a test runs by hand. */
class ManualTurns {
  private waiting: (() => void)[] = [];
  readonly next: Defer = (action) => this.waiting.push(action);

  /** Runs one turn. Returns false when there was nothing to do. */
  run(): boolean {
    const actions = this.waiting;
    this.waiting = [];
    for (const action of actions) action();
    return actions.length > 0;
  }
}

/** A replicator with everything it needs, on a disk that the test provides. */
export class ReplicatorHarness {
  readonly replicator: RaftReplicator;
  readonly turns = new ManualTurns();
  readonly clock = new VirtualClock();
  readonly fatals: Error[] = [];
  readonly writes: number[] = [];
  refusedProposals = 0;
  serving = false;

  constructor(disk: Disk, applier: LogApplier, overrides: Partial<ReplicatorOptions> = {}) {
    this.replicator = RaftReplicator.open({
      disk,
      directory: HARNESS_JOURNAL_DIRECTORY,
      clock: this.clock,
      random: seededRandom(1),
      defer: this.turns.next,
      applier,
      observer: {
        journalWrote: (count) => this.writes.push(count),
        appliedBatch: () => {},
        proposalRefused: () => {
          this.refusedProposals++;
        },
      },
      alone: true,
      identity: () => Buffer.from('CID-test'),
      fatal: (error) => this.fatals.push(error),
      ...overrides,
    });
  }

  start(): this {
    this.replicator.start(() => {
      this.serving = true;
    });
    return this;
  }
}

/** Sinks that record what they are told, in order. */
export class ResponseRecorder {
  readonly events: string[] = [];
  readonly indexes: number[] = [];
  readonly failures: Failure[] = [];

  sink(): ProposalSink {
    return {
      applied: (result, index) => {
        this.events.push(String(result));
        this.indexes.push(index);
      },
      refused: (failure) => this.failures.push(failure),
    };
  }
}

/** Runs the disk and the event loop until no work is left. */
export function runReplicatorUntilIdle(disk: SimulatedDisk, harness: ReplicatorHarness): void {
  let moved = true;
  while (moved) {
    moved = harness.turns.run();
    while (disk.step()) moved = true;
  }
}

export function startReplicatorHarness(
  disk: SimulatedDisk,
  applier = new RecordingApplier(),
  overrides = {},
): ReplicatorHarness {
  const harness = new ReplicatorHarness(disk, applier, overrides).start();
  runReplicatorUntilIdle(disk, harness);
  return harness;
}

export function proposeTestCommands(
  harness: ReplicatorHarness,
  responses: ResponseRecorder,
  ...commands: string[]
): void {
  for (const command of commands) harness.replicator.propose(Buffer.from(command), responses.sink());
}
