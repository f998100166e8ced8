import type { ErrorClasses } from '@rfs/base/threads';
import type { BlockECReconstructionInfoProto, ExportedBlockKeysProto, RfsPullProto } from '@rfs/protocol/messages';
import { CorruptReplica, type JobName, type SharedDisk } from '../store/index.js';
import type { CopyOrder, PullProgress, ReconstructionProgress, TrafficThrottles } from '../transfer/index.js';

/** The errors of the datanode that keep their class between threads. */
export const WORKER_ERRORS: ErrorClasses = { CorruptReplica };

/** The shared memory with which counters and limits are those of the datanode, and not of one worker. */
export interface SharedLimits {
  readonly counters: Float64Array;
  /** The states of throttles. */
  readonly balancing: Float64Array;
  readonly traffic: TrafficThrottles;
}

/** What workers must know of the main thread's state. They get all of it at their start, and after each change. */
export interface WorkerState {
  readonly disks: readonly SharedDisk[];
  readonly keys: readonly ExportedBlockKeysProto[];
  /** When the tokens of a user were revoked, in ms since 1970. */
  readonly revocations: ReadonlyMap<string, number>;
  /** Null until a namenode has named the block pool. */
  readonly pool: {
    readonly poolId: string;
    readonly datanodeUuid: string;
    readonly dataPort: number;
    /** The cells of ReplicaVersions. */
    readonly versions: Int32Array;
  } | null;
}

/** The end of a task that counts what it has done even if it fails. */
export interface Outcome<Progress> {
  readonly progress: Progress;
  readonly failure?: { readonly name: string; readonly message: string };
}

/** What the main thread may ask a worker. It chooses each `task`, and never uses it again. */
export interface WorkerCalls {
  update(state: WorkerState): void;
  /** Another operation needs the replica. The worker answers with `endWrite`. */
  stopWrite(write: number): void;
  /** Another connection needs the place of this one. */
  evict(connection: number): void;
  /** Closes all connections, and refuses new ones. */
  closePorts(): Promise<void>;
  /** @param throttle the state of one */
  runJob(task: number, name: JobName, args: unknown, throttle: Float64Array | undefined): Promise<unknown>;
  copy(order: CopyOrder): Promise<void>;
  pull(task: number, order: RfsPullProto): Promise<Outcome<PullProgress>>;
  reconstruct(
    task: number,
    order: BlockECReconstructionInfoProto,
    throttles: { readonly reading: Float64Array; readonly writing: Float64Array },
  ): Promise<Outcome<ReconstructionProgress>>;
  /** Makes a task fail soon. */
  cancel(task: number): void;
}
