import type { ErrorClassesByName } from '@rfs/base/threads';
import type {
  BlockECReconstructionInfoProto,
  ExportedBlockKeysProto,
  RfsPullProto,
  RfsSilentDatanodeProto,
} from '@rfs/protocol/messages';
import { CorruptReplica, type DiskSharedMemory, type ReplicaJobName } from '../store/index.js';
import type {
  ReconstructionProgress,
  ReplicaCopyCommand,
  ReplicaPullProgress,
  TrafficThrottles,
} from '../transfer/index.js';

/** The errors of the datanode that keep their class between threads. */
export const CROSS_THREAD_ERROR_CLASSES: ErrorClassesByName = { CorruptReplica };

/** The shared memory that makes counters and limits apply to the whole datanode rather than to one worker. */
export interface CrossWorkerLimits {
  readonly counters: Float64Array;
  /** The states of throttles. */
  readonly balancing: Float64Array;
  readonly traffic: TrafficThrottles;
}

/** The main thread's state that workers need. They receive all of it at startup and after each change. */
export interface StateForWorkers {
  readonly disks: readonly DiskSharedMemory[];
  readonly keys: readonly ExportedBlockKeysProto[];
  /** When the tokens of a user were revoked, in ms since 1970. */
  readonly revocations: ReadonlyMap<string, number>;
  /** See `ClientWriterChecks.isFailing`. */
  readonly isWriterCheckFailing: boolean;
  /** Null until the handshake with a namenode has identified the block pool. */
  readonly pool: {
    readonly poolId: string;
    readonly datanodeUuid: string;
    readonly dataPort: number;
    /** The cells of ReplicaChangeCounters. */
    readonly versions: Int32Array;
  } | null;
}

/** The outcome of a task, which includes its progress even if it failed. */
export interface WorkerTaskOutcome<Progress> {
  readonly progress: Progress;
  readonly failure?: { readonly name: string; readonly message: string };
}

/** The calls from the main thread to a worker. The main thread assigns each `task` id and never reuses it. */
export interface MainToWorkerCalls {
  update(state: StateForWorkers): void;
  /** Stops a write because another operation needs the replica. The worker responds by calling `endWrite`. */
  stopWrite(write: number): void;
  /** See `BlockReceiver.announceRestart`. */
  announceRestart(isCertain: boolean): void;
  /** Lets pipelines drop these datanodes. See SilentSuccessorMonitor. */
  dropSilent(silent: readonly RfsSilentDatanodeProto[]): void;
  /** Closes a connection to make room for another one. */
  evict(connection: number): void;
  /** Closes all connections, and refuses new ones. */
  closePorts(): Promise<void>;
  /** @param throttle the shared state of the job's throttle */
  runJob(task: number, name: ReplicaJobName, args: unknown, throttle: Float64Array | undefined): Promise<unknown>;
  copy(task: number, command: ReplicaCopyCommand): Promise<void>;
  pull(task: number, command: RfsPullProto): Promise<WorkerTaskOutcome<ReplicaPullProgress>>;
  reconstruct(
    task: number,
    command: BlockECReconstructionInfoProto,
    throttles: { readonly reading: Float64Array; readonly writing: Float64Array },
  ): Promise<WorkerTaskOutcome<ReconstructionProgress>>;
  /** Aborts a task. */
  cancel(task: number): void;
}
