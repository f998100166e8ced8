import type { Clock, Timer } from '@rfs/base/env';
import { type Span, SpanKind } from '@rfs/base/tracing';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import { type BlockRange, BlockReader } from './block-reader.js';
import type { DatanodeReadConnections } from './connections.js';
import { ReplicaReadError } from './errors.js';
import type { SlowDatanodes } from './slow-datanodes.js';

export interface HedgedReaderOptions {
  readonly connections: DatanodeReadConnections;
  readonly slowDatanodes: SlowDatanodes;
  readonly clock: Clock;
  /** The datanodes that have not failed, best first. */
  readonly candidates: () => readonly DatanodeInfoProto[];
  /** Must remove the datanode from the candidates, or throw to end the read. */
  readonly onFailure: (node: DatanodeInfoProto, problem: ReplicaReadError) => void;
}

/** A request for the rest of the range. */
interface Transfer {
  readonly node: DatanodeInfoProto;
  readonly span: Span | undefined;
  readonly abort: AbortController;
  /** Undefined until the datanode has accepted the request. */
  reader: BlockReader | undefined;
}

/** A wait for the next piece of a transfer. */
interface Wait {
  readonly transfer: Transfer;
  readonly startMs: number;
  readonly result: Promise<readonly [Wait, Uint8Array | undefined | ReplicaReadError]>;
}

/**
 * Reads a range of a replicated block. If a datanode sends nothing for the hedging delay, the rest of the range is also
 * requested from the next one, and the first to deliver a piece continues alone (Dean and Barroso, "The Tail at Scale").
 * A slow datanode is left only for a faster one, so the last replica keeps the socket timeout.
 */
export class HedgedReader {
  private readonly range: BlockRange;
  private readonly options: HedgedReaderOptions;
  private current: Transfer | undefined;
  private readBytes = 0;

  /** @param range its span becomes the parent of one span per request */
  constructor(range: BlockRange, options: HedgedReaderOptions) {
    this.range = range;
    this.options = options;
  }

  /** The next bytes of the range. Undefined at its end, or when no candidate is left. */
  async next(): Promise<Uint8Array | undefined> {
    const reader = this.current?.reader;
    // PERF: most pieces have arrived already, and need no timer.
    const piece = await (reader?.isReady ? reader.next() : this.race());
    this.readBytes += piece?.length ?? 0;
    return piece;
  }

  /** Stops reading. No call of `next` may be pending. */
  close(): void {
    if (this.current !== undefined) closeTransfer(this.current);
  }

  private async race(): Promise<Uint8Array | undefined> {
    const { slowDatanodes, clock, onFailure } = this.options;
    const delayMs = slowDatanodes.hedgingDelayMs;
    /** Oldest first. */
    const waits: Wait[] = [];
    try {
      for (let added = this.current ?? this.another(waits); added || waits.length > 0; added = this.another(waits)) {
        this.current = undefined;
        if (added !== undefined) waits.push(this.waitFor(added));
        const first = await firstWithin(waits, delayMs, clock);
        // Only the end marker was missing, which allows the connection to be reused.
        if (this.readBytes === this.range.lengthBytes) break;
        if (first === undefined) continue;
        const [wait, result] = first;
        const { transfer } = wait;
        const waitedMs = clock.monotonicMs() - wait.startMs;
        const index = waits.indexOf(wait);
        waits.splice(index, 1);
        if (!(result instanceof ReplicaReadError)) {
          for (const overtaken of waits.slice(0, index)) slowDatanodes.recordLoss(overtaken.transfer.node, delayMs);
          slowDatanodes.recordDelivery(transfer.node, waits.length > 0 ? waitedMs : 0);
          this.current = transfer;
          return result;
        }
        closeTransfer(transfer, result.message);
        if (result.kind === 'lost') slowDatanodes.recordLoss(transfer.node, waitedMs);
        onFailure(transfer.node, result);
      }
      return undefined;
    } finally {
      for (const { transfer } of waits) closeTransfer(transfer);
    }
  }

  private another(waits: readonly Wait[]): Transfer | undefined {
    const { candidates, slowDatanodes } = this.options;
    const idle = candidates().filter((node) => !waits.some(({ transfer }) => transfer.node === node));
    const node = idle.find((each) => !slowDatanodes.isAvoided(each)) ?? idle[0];
    if (node === undefined) return undefined;
    const span = this.range.span?.child('read block', SpanKind.CLIENT);
    span?.set('rfs.datanodes', `${node.id.ipAddr}:${node.id.xferPort}`);
    return { node, span, abort: new AbortController(), reader: undefined };
  }

  private waitFor(transfer: Transfer): Wait {
    const startMs = this.options.clock.monotonicMs();
    const wait: Wait = { transfer, startMs, result: this.nextOf(transfer).then((result) => [wait, result]) };
    return wait;
  }

  private async nextOf(transfer: Transfer): Promise<Uint8Array | undefined | ReplicaReadError> {
    const { range, readBytes } = this;
    const { node, span, abort } = transfer;
    try {
      transfer.reader ??= await BlockReader.open(
        { ...range, offset: range.offset + readBytes, lengthBytes: range.lengthBytes - readBytes, span },
        node.id,
        this.options.connections,
        abort.signal,
      );
      return await transfer.reader.next();
    } catch (error) {
      if (error instanceof ReplicaReadError) return error;
      throw error;
    }
  }
}

/** The first result, or undefined after `ms`. */
function firstWithin(waits: readonly Wait[], ms: number, clock: Clock): Promise<Awaited<Wait['result']> | undefined> {
  let timer: Timer;
  const timeout = new Promise<undefined>((resolve) => {
    timer = clock.setTimer(ms, () => resolve(undefined));
  });
  return Promise.race([...waits.map(({ result }) => result), timeout]).finally(() => timer.cancel());
}

function closeTransfer({ reader, abort, span }: Transfer, error?: string): void {
  // PERF: an abort creates an error with a stack trace.
  if (reader === undefined) abort.abort();
  else reader.close();
  span?.end(error);
}
