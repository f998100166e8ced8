import { Worker } from 'node:worker_threads';
import { Failure } from '@rfs/base/failure';
import type { BlockManager, Storage } from '@rfs/namenode/blocks';
import type { Decision } from '@rfs/namenode/namespace';
import { failure } from '@rfs/protocol/exceptions';
import type { Identity } from '@rfs/protocol/service';
import type { ExportedState, ExportRequest } from './job.js';
import type { FromThread, MergeStart, ThreadStart, ToThread } from './messages.js';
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

/** Starts an export with the namenode's default storage policy. Other nameservices are asked in the name of `identity`. */
export type StartExport = (
  request: Omit<ExportRequest, 'defaultPolicy'>,
  listener: ExportListener,
  identity?: Identity,
) => RunningExport;

/** What exports need from the namenode. */
export interface ExportDeps {
  readonly location: () => ThreadStart['location'];
  /** Calls back when everything that was applied until now is on disk. */
  readonly whenDurable: (done: (error: Error | null) => void) => void;
  readonly blocks: Pick<BlockManager, 'scanLocations' | 'safeMode'>;
  /** Receives the decision of the access policies that has refused an export. */
  readonly audit: (denial: Decision) => void;
  readonly scheduler: { addForClient(work: { step(): boolean }, refuse: (refusal: Failure) => void): void };
}

const THREAD = new URL('./export-thread.js', import.meta.url);
/** The tables that are made from the datanodes' reports too. */
export const NEEDS_PLACES: ReadonlySet<TableName> = new Set<TableName>(['blocks', 'replicas']);
/** The number of blocks that are looked up in one step. */
const STEP_BLOCKS = 500;
/** A thread with the columns of 100,000 rows needs about 100 MB. */
const MEMORY_MB = 1024;

/**
 * Writes the namespace as tables. Each export has a thread of its own, which reads the store directly. So
 * the event loop only passes on what the thread has written.
 */
export class Exports {
  private readonly deps: ExportDeps;

  constructor(deps: ExportDeps) {
    this.deps = deps;
  }

  start(request: ExportRequest, listener: ExportListener): RunningExport {
    if (NEEDS_PLACES.has(request.table) && this.deps.blocks.safeMode.startup) {
      const text = 'This namenode does not know yet where the blocks are; try again in a moment';
      listener.refused(failure('RetriableException', text));
      return { more: () => undefined, stop: () => undefined };
    }
    let worker: Worker | undefined;
    let stopped = false;
    const early: ToThread[] = [];
    const send = (message: ToThread): void => {
      if (worker === undefined) early.push(message);
      else worker.postMessage(message);
    };
    this.deps.whenDurable((error) => {
      if (error !== null) listener.failed(error);
      else if (!stopped) {
        worker = this.open({ location: this.deps.location(), request }, listener);
        for (const message of early) worker.postMessage(message);
      }
    });
    return {
      more: () => send({ more: true }),
      stop: () => {
        stopped = true;
        send({ stop: true });
      },
    };
  }

  /** Makes one table from the parts of several nameservices. `begun` is not called. */
  merge(
    start: Omit<MergeStart, 'partCount'>,
    parts: readonly AsyncIterator<Uint8Array, void>[],
    listener: ExportListener,
  ): RunningExport {
    const worker = this.open({ ...start, partCount: parts.length }, listener);
    const send = (message: ToThread): void => worker.postMessage(message);
    worker.on('message', (message: FromThread) => {
      if (!('reads' in message)) return;
      parts[message.reads]?.next().then(
        ({ value }) => send({ bytes: value ?? null }),
        (error: Error) => listener.failed(error),
      );
    });
    return { more: () => send({ more: true }), stop: () => void worker.terminate() };
  }

  private open(start: ThreadStart | MergeStart, listener: ExportListener): Worker {
    const worker = new Worker(THREAD, { workerData: start, resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB } });
    const known = new Map<number, Storage>();
    worker.on('message', (message: FromThread) => {
      if ('piece' in message) listener.chunk(message.piece);
      else if ('asks' in message) this.answer(worker, message.asks, known, listener);
      else if ('state' in message) listener.begun(message.state);
      else if ('denial' in message) this.deps.audit(message.denial);
      else if ('refused' in message) listener.refused(new Failure(message.refused.code, message.refused.message));
      else if ('rows' in message) listener.ended(message.rows);
    });
    worker.on('error', (error) => listener.failed(error));
    return worker;
  }

  private answer(worker: Worker, blocks: Float64Array, known: Map<number, Storage>, listener: ExportListener): void {
    const scan = this.deps.blocks.scanLocations(blocks, known);
    const step = (): boolean => {
      if (!scan.step(STEP_BLOCKS)) return false;
      worker.postMessage({ places: scan.result } satisfies ToThread);
      return true;
    };
    this.deps.scheduler.addForClient({ step }, ({ message }) => {
      worker.postMessage({ stop: true } satisfies ToThread);
      listener.failed(new Error(message));
    });
  }
}
