import type { Failure } from '@rfs/base/failure';
import { FailureError } from '@rfs/base/failure';
import type { ChildThreadOrProcess } from '@rfs/base/threads';
import { startThread, type ThreadChannel } from '@rfs/base/threads';
import type { BlockManager, DatanodeStorageInfo, ReplicaLocations } from '@rfs/namenode/blocks';
import type { AccessDecision } from '@rfs/namenode/namespace';
import type { StoreLocation } from '@rfs/namenode/store';
import { failure } from '@rfs/protocol/exceptions';
import type { Identity } from '@rfs/protocol/service';
import type { ExportedState, ExportRequest } from './job.js';
import type { ExportThreadCalls, ExportThreadParentCalls, MergeThreadArguments } from './messages.js';
import type { TableName } from './tables/table.js';

/** Receives the output of an export. */
export interface ExportListener {
  /** The export begins. It shows the namespace in this state. */
  begun(state: ExportedState): void;
  /** Nothing was exported. */
  refused(refusal: Failure): void;
  chunk(bytes: Uint8Array): void;
  /** All chunks were delivered. */
  ended(rows: number): void;
  failed(error: Error): void;
}

/** An export that is running. */
export interface RunningExport {
  /** Allows one more chunk. */
  more(): void;
  stop(): void;
}

/**
 * Starts an export with the namenode's default storage policy. Other nameservices are queried on behalf of `identity`.
 */
export type StartExport = (
  request: Omit<ExportRequest, 'defaultPolicy'>,
  listener: ExportListener,
  identity?: Identity,
) => RunningExport;

/** What exports need from the namenode. */
export interface ExportDeps {
  readonly location: () => StoreLocation;
  /** Calls back when everything that was applied until now is on disk. */
  readonly whenDurable: (done: (error: Error | null) => void) => void;
  /** Receives the errors of a thread, among them the damage that it finds. */
  readonly reportReadError?: (error: Error, location: StoreLocation) => void;
  readonly blocks: Pick<BlockManager, 'scanLocations' | 'safeMode'>;
  /** Receives the decision of the access policies that has refused an export. */
  readonly audit: (denial: AccessDecision) => void;
  readonly scheduler: { addForClient(work: { step(): boolean }, refuse: (refusal: Failure) => void): void };
}

const THREAD = new URL('./export-thread.js', import.meta.url);
/** The tables that also need replica locations from the block reports. */
export const TABLES_NEEDING_LOCATIONS: ReadonlySet<TableName> = new Set<TableName>(['blocks', 'replicas']);
/** The number of blocks that are looked up in one step. */
const STEP_BLOCKS = 500;
/** A thread with the columns of 100,000 rows needs about 100 MB. */
const MEMORY_MB = 1024;

/**
 * Writes the namespace as tables. Each export has a thread of its own, which reads the store directly. So
 * the event loop only passes on what the thread has written.
 */
export class NamespaceExporter {
  private readonly deps: ExportDeps;

  constructor(deps: ExportDeps) {
    this.deps = deps;
  }

  start(request: ExportRequest, listener: ExportListener): RunningExport {
    if (TABLES_NEEDING_LOCATIONS.has(request.table) && this.deps.blocks.safeMode.startup) {
      const text = 'This namenode has not received the block locations yet; try again in a moment';
      listener.refused(failure('RetriableException', text));
      return { more: () => undefined, stop: () => undefined };
    }
    const demand = new Demand();
    this.deps.whenDurable((error) => {
      if (error instanceof FailureError) listener.refused(error.failure);
      else if (error !== null) listener.failed(error);
      else if (!demand.isStopped) {
        const location = this.deps.location();
        this.inThread(listener, demand, [], (thread) =>
          thread.call('run', location, request, demand.stopped).catch((cause: Error) => {
            this.deps.reportReadError?.(cause, location);
            throw cause;
          }),
        );
      }
    });
    return demand;
  }

  /** Makes one table from the parts of several nameservices. `begun` is not called. */
  merge(
    start: Omit<MergeThreadArguments, 'partCount'>,
    parts: readonly AsyncIterator<Uint8Array, void>[],
    listener: ExportListener,
  ): RunningExport {
    const demand = new Demand();
    const thread = this.inThread(listener, demand, parts, (channel) =>
      channel.call('merge', { ...start, partCount: parts.length }),
    );
    const stop = (): void => {
      demand.stop();
      // A merge has no store open, so it can be killed.
      thread.kill();
    };
    return { more: demand.more, stop };
  }

  /** Starts a thread for one call. After a cancellation, the listener gets no more output. */
  private inThread(
    listener: ExportListener,
    demand: Demand,
    parts: readonly AsyncIterator<Uint8Array, void>[],
    call: (thread: ThreadChannel<ExportThreadCalls>) => Promise<number | Failure>,
  ): ChildThreadOrProcess<ExportThreadCalls> {
    const known = new Map<number, DatanodeStorageInfo>();
    const host: ExportThreadParentCalls = {
      begun: (state) => listener.begun(state),
      denied: this.deps.audit,
      awaitCredit: () => demand.take(),
      chunk: (bytes) => demand.isStopped || listener.chunk(bytes),
      locate: (blocks) => this.locate(blocks, known),
      readPart: async (part) => (await parts[part]?.next())?.value ?? undefined,
    };
    const thread = startThread<ExportThreadCalls>(THREAD, host, {
      resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB },
    });
    void call(thread.channel)
      .catch((error: Error) => error)
      .then((result) => {
        thread.close();
        if (demand.isStopped) return;
        if (typeof result === 'number') listener.ended(result);
        else if (result instanceof Error) listener.failed(result);
        else listener.refused(result);
      });
    return thread;
  }

  private locate(blocks: Float64Array, known: Map<number, DatanodeStorageInfo>): Promise<ReplicaLocations> {
    const scan = this.deps.blocks.scanLocations(blocks, known);
    return new Promise((resolve, reject) => {
      const step = (): boolean => {
        if (!scan.step(STEP_BLOCKS)) return false;
        resolve(scan.result);
        return true;
      };
      this.deps.scheduler.addForClient({ step }, ({ message }) => reject(new Error(message)));
    });
  }
}

/** Counts the chunks that the reader of an export has requested. */
class Demand implements RunningExport {
  readonly stopped = new Int32Array(new SharedArrayBuffer(4));
  private credit = 0;
  private wake: (() => void) | undefined;

  get isStopped(): boolean {
    return Atomics.load(this.stopped, 0) === 1;
  }

  readonly more = (): void => {
    this.credit++;
    this.wake?.();
  };

  readonly stop = (): void => {
    Atomics.store(this.stopped, 0, 1);
    this.wake?.();
  };

  /** Waits for the credit for one chunk, or for the cancellation. */
  async take(): Promise<void> {
    if (this.credit === 0 && !this.isStopped) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    this.credit--;
  }
}
