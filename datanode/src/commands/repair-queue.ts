import { ecPolicyFromProto } from '@rfs/protocol/erasure-coding';
import {
  BlockCommandProto_Action as Action,
  type BlockECReconstructionInfoProto,
  type DatanodeCommandProto,
  type RfsPullProto,
  type RfsRepairStatusProto,
} from '@rfs/protocol/messages';
import { MAX_REPAIR_TASKS } from '@rfs/protocol/transfer';
import type { TransferCommand } from '../workers/index.js';

/** Small blocks need several concurrent tasks per disk, because each task waits for a sync of its target. */
const RUNNING_PER_VOLUME = 4;
const MIN_RUNNING = 8;
const MAX_RUNNING = 64;

/** The work on one block. A reconstruction without targets is a parity check. */
export type RepairTask =
  | { readonly kind: 'transfer'; readonly command: TransferCommand }
  | { readonly kind: 'pull'; readonly command: RfsPullProto }
  | { readonly kind: 'reconstruct'; readonly command: BlockECReconstructionInfoProto };

export interface RepairLimits {
  /** dfs.datanode.ec.reconstruction.threads */
  readonly maxReconstructions: number;
  /** A reconstruction counts as this many copies for each internal block that it reads. */
  readonly xmitsWeight: number;
}

export interface RepairQueueOptions extends RepairLimits {
  /** Starts a task. `done` must be called once, also after `signal` is aborted, and not before `run` has returned. */
  readonly run: (task: RepairTask, signal: AbortSignal, done: (succeeded: boolean) => void) => void;
  readonly volumeCount: () => number;
  /** Receives the changes of the two gauges whose sum is the heartbeat's xmitsInProgress. Queued tasks count too. */
  readonly onLoad: (gauge: 'copies' | 'reconstructionXmits', change: number) => void;
}

interface Entry {
  readonly nameservice: string;
  readonly task: RepairTask;
}

/**
 * The transfers, pulls and reconstructions that namenodes have commanded. They start in the order of their arrival,
 * with limited concurrency. The queue does no I/O, so the simulator and the benchmarks use it too. See
 * docs/contributing/repair.md.
 */
export class RepairQueue {
  private readonly options: RepairQueueOptions;
  private readonly waiting = new Set<Entry>();
  private readonly running = new Map<Entry, AbortController>();
  /** The ids of the blocks whose failures are not reported yet, by nameservice. */
  private readonly failed = new Map<string, Set<number>>();
  private runningReconstructions = 0;
  private onStopped: (() => void) | undefined;

  constructor(options: RepairQueueOptions) {
    this.options = options;
  }

  /** The number of queued and running reconstructions and parity checks. */
  get reconstructionCount(): number {
    return this.entries.filter(({ task }) => task.kind === 'reconstruct').length;
  }

  /** Executes a command of a nameservice's active namenode. Returns false if the command is not about repair. */
  execute(nameservice: string, command: DatanodeCommandProto): boolean {
    if (command.rfsCancelRepairsCmd !== undefined) {
      const ids = new Set(command.rfsCancelRepairsCmd.blockIds);
      for (const entry of this.entriesOf(nameservice)) if (ids.has(blockIdOf(entry))) this.cancel(entry);
      return true;
    }
    const tasks = tasksOf(command);
    for (const task of tasks) this.add({ nameservice, task });
    this.startWaiting();
    return tasks.length > 0;
  }

  /**
   * The status for a heartbeat. A failure is reported once, to the active namenode. If that heartbeat is lost, the
   * namenode still notices that the task has ended without a new replica.
   */
  status(nameservice: string, isActive: boolean): RfsRepairStatusProto {
    const failed = isActive ? [...(this.failed.get(nameservice) ?? [])] : [];
    if (isActive) this.failed.delete(nameservice);
    return { inProgress: this.entriesOf(nameservice).map(blockIdOf), failed };
  }

  /** Cancels all tasks and refuses new ones. Calls `onStopped` when none is running. */
  stop(onStopped: () => void): void {
    this.onStopped = onStopped;
    for (const entry of this.entries) this.cancel(entry);
    if (this.running.size === 0) onStopped();
  }

  private get entries(): Entry[] {
    return [...this.running.keys(), ...this.waiting];
  }

  private entriesOf(nameservice: string): Entry[] {
    return this.entries.filter((entry) => entry.nameservice === nameservice);
  }

  private add(entry: Entry): void {
    if (this.onStopped !== undefined || this.waiting.size + this.running.size >= MAX_REPAIR_TASKS) {
      this.recordFailure(entry);
      return;
    }
    this.failed.get(entry.nameservice)?.delete(blockIdOf(entry));
    this.count(entry.task, 1);
    this.waiting.add(entry);
  }

  private cancel(entry: Entry): void {
    if (this.waiting.delete(entry)) this.count(entry.task, -1);
    else this.running.get(entry)?.abort();
  }

  private startWaiting(): void {
    const { volumeCount, maxReconstructions } = this.options;
    const maxCopies = Math.min(MAX_RUNNING, Math.max(MIN_RUNNING, RUNNING_PER_VOLUME * volumeCount()));
    for (const entry of this.waiting) {
      if (this.running.size >= Math.max(maxCopies, maxReconstructions)) return;
      if (entry.task.kind !== 'reconstruct' || this.runningReconstructions < maxReconstructions) this.start(entry);
    }
  }

  private start(entry: Entry): void {
    const cancellation = new AbortController();
    const reconstructions = Number(entry.task.kind === 'reconstruct');
    this.waiting.delete(entry);
    this.running.set(entry, cancellation);
    this.runningReconstructions += reconstructions;
    this.options.run(entry.task, cancellation.signal, (succeeded) => {
      this.running.delete(entry);
      this.runningReconstructions -= reconstructions;
      this.count(entry.task, -1);
      if (!succeeded && !cancellation.signal.aborted) this.recordFailure(entry);
      this.startWaiting();
      if (this.running.size === 0) this.onStopped?.();
    });
  }

  private recordFailure(entry: Entry): void {
    const ids = this.failed.get(entry.nameservice) ?? new Set();
    if (ids.size < MAX_REPAIR_TASKS) this.failed.set(entry.nameservice, ids.add(blockIdOf(entry)));
  }

  /** A parity check does not count, so that it never keeps the namenode from scheduling a repair. */
  private count({ kind, command }: RepairTask, sign: 1 | -1): void {
    const { onLoad, xmitsWeight } = this.options;
    if (kind !== 'reconstruct') onLoad('copies', sign);
    else if (command.targetDnInfos.datanodes.length > 0) {
      const { dataUnits } = ecPolicyFromProto(command.ecPolicy);
      onLoad('reconstructionXmits', sign * Math.max(1, Math.floor(dataUnits * xmitsWeight)));
    }
  }
}

function blockIdOf({ task }: Entry): number {
  return task.command.block.blockId;
}

function tasksOf({ blkCmd, rfsPullCmd, blkECReconstructionCmd }: DatanodeCommandProto): RepairTask[] {
  if (rfsPullCmd !== undefined) return rfsPullCmd.pulls.map((command) => ({ kind: 'pull', command }));
  if (blkECReconstructionCmd !== undefined)
    return blkECReconstructionCmd.blockECReconstructioninfo.map((command) => ({ kind: 'reconstruct', command }));
  if (blkCmd?.action !== Action.TRANSFER) return [];
  return blkCmd.blocks.map(({ blockId, genStamp, numBytes }, index) => ({
    kind: 'transfer',
    command: {
      block: { poolId: blkCmd.blockPoolId, blockId, generationStamp: genStamp, numBytes },
      targets: blkCmd.targets[index]?.datanodes ?? [],
      targetStorageTypes: blkCmd.targetStorageTypes[index]?.storageTypes ?? [],
      targetStorageIds: blkCmd.targetStorageUuids[index]?.storageUuids ?? [],
    },
  }));
}
