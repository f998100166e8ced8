import { ByteReader, ByteWriter, type Codec } from '@rfs/base/bytes';
import { StoreCorruption } from '@rfs/base/store';
import { RecordChannel, type RecordChannelDeps } from '@rfs/base/threads';
import { protocols, RELAY_TO_MAIN_THREAD } from '@rfs/protocol/rpc';
import { type CallContext, encodeResponse, type ReplySink } from '@rfs/protocol/service';
import type { WorkerHub } from './hub.js';
import type { ConnectionCheck, WorkerLink } from './link.js';
import type { WorkerMethod } from './records.js';
import { WorkerReads, type WorkerReadsDeps } from './worker-reads.js';

/** One side of a channel: a thread's timers, and how the other's messages reach it, in order. */
export interface TestThread extends Pick<RecordChannelDeps, 'clock' | 'defer'> {
  deliver(receive: () => void): void;
}

export type TestWorkerSettings = Omit<WorkerReadsDeps, 'channel' | 'clock' | 'defer' | 'logger'>;

/** The product's worker and its link, without threads and sockets. Each call has a connection of its own. */
export class TestWorker {
  /** The number of calls that the worker has responded to itself. */
  servedCount = 0;
  readonly reads: WorkerReads;
  readonly link: WorkerLink;
  /** The callers of the pending calls. A test deletes one to close its connection. */
  readonly connections = new Map<number, CallContext>();
  /** The two ends of the channel between the threads. */
  readonly ends: { readonly main: RecordChannel; readonly worker: RecordChannel };
  /** A test with real connections replaces this by the check of its relay. */
  checkConnection: ConnectionCheck = (id) => this.connections.get(id);
  private lastConnection = 0;

  constructor(hub: WorkerHub, main: TestThread, worker: TestThread, settings: TestWorkerSettings) {
    const endOf = ({ clock, defer }: TestThread, other: TestThread, receiver: () => RecordChannel) =>
      new RecordChannel({
        clock,
        defer,
        post: (bytes, values) => {
          const cloned = values.length === 0 ? values : structuredClone(values);
          other.deliver(() => receiver().receive(bytes, cloned));
        },
      });
    const mainEnd: RecordChannel = endOf(main, worker, () => workerEnd);
    const workerEnd: RecordChannel = endOf(worker, main, () => mainEnd);
    const logger = {
      error: (_message: string, facts?: object) => {
        const { error } = facts as { error: Error };
        if (!(error instanceof StoreCorruption)) throw error;
      },
    };
    this.reads = new WorkerReads({ ...settings, channel: workerEnd, clock: worker.clock, defer: worker.defer, logger });
    this.ends = { main: mainEnd, worker: workerEnd };
    this.link = hub.link(mainEnd, (...call) => this.checkConnection(...call));
  }

  /** `sink` gets the response as a client decodes it, or else `relay` is called. */
  call(
    method: WorkerMethod,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
    relay: () => void,
  ): void {
    const codec = protocols.client.methods[method].response as Codec<unknown>;
    const relayId = ++this.lastConnection;
    this.connections.set(relayId, context);
    const served = (): number => {
      this.connections.delete(relayId);
      this.servedCount++;
      return this.reads.stateId;
    };
    this.reads.call(method, request, Object.assign({ relayId }, context), {
      reply: (response) => {
        const writer = new ByteWriter();
        encodeResponse(writer, codec, response);
        sink.reply(codec.decode(new ByteReader(writer.written()), writer.offset), served());
      },
      fail: (refusal) => {
        if (refusal !== RELAY_TO_MAIN_THREAD) return sink.fail(refusal, served());
        this.connections.delete(relayId);
        relay();
      },
    });
  }
}
