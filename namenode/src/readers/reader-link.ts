import { Worker } from 'node:worker_threads';
import { abandon, type RpcCall, type Wire } from '@rfs/protocol/rpc';
import type { FromReader, ThreadStart, ToReader } from './messages.js';
import { Event, eachEvent, Post } from './post.js';
import type { ReaderParts, Readers } from './readers.js';

const THREAD = new URL('./reader-thread.js', import.meta.url);

type Connection = RpcCall<unknown>['connection'];

/** One reading thread, as the main thread sees it. */
export class ReaderLink {
  /** False until the thread has sent its first message, and after it has ended. */
  isReady = false;
  private readonly worker: Worker;
  private readonly ended: Promise<void>;
  private readonly readers: Readers;
  private readonly parts: ReaderParts;
  private readonly post: Post;
  private readonly connections = new Map<number, Connection>();
  /** The descriptors of connections that the thread has not taken yet. */
  private readonly moving = new Map<number, number>();
  private lastId = 0;

  constructor(start: ThreadStart, readers: Readers, parts: ReaderParts) {
    const { log, nextTurn } = parts;
    this.readers = readers;
    this.parts = parts;
    this.worker = new Worker(THREAD, { workerData: start });
    this.post = new Post(this.worker, nextTurn);
    this.worker.on('message', (message: FromReader) => this.hear(message));
    this.worker.on('error', (error) =>
      log.error('a thread for reads has ended, and its connections with it', { error }),
    );
    this.ended = new Promise((resolve) => this.worker.once('exit', () => resolve()));
    this.worker.on('exit', () => {
      this.isReady = false;
      for (const descriptor of this.moving.values()) abandon(descriptor);
      this.moving.clear();
      for (const connection of this.connections.values()) connection.closed();
      this.connections.clear();
    });
  }

  get connectionCount(): number {
    return this.connections.size;
  }

  /** Moves a connection to the thread, if that is possible now. */
  take(connection: Connection): void {
    const id = ++this.lastId;
    const { user, realUser, inFlight } = connection;
    const isTaken = connection.share((descriptor) => {
      this.moving.set(id, descriptor);
      this.tell({ connection: id, descriptor, user, realUser, inFlight });
      return new SharedWire(this.post, id);
    });
    if (isTaken) this.connections.set(id, connection);
  }

  tell(message: ToReader): void {
    this.worker.postMessage(message);
  }

  /** Waits until the thread agrees. If it were stopped while it opens the store, it would keep LMDB's lock for writers. */
  end(): Promise<void> {
    this.tell({ end: true });
    return this.ended;
  }

  private hear(message: FromReader): void {
    this.isReady = true;
    if (message instanceof Uint8Array) eachEvent(message, this.happened);
    else if ('adopted' in message) this.moving.delete(message.adopted);
    else if ('mayEnd' in message) void this.worker.terminate();
    else if ('took' in message) this.readers.report(message);
    else if ('unknownPlace' in message) this.tell(this.readers.placeOf(message.unknownPlace));
    else if ('read' in message) this.parts.accessTimes.note(message.read);
    else this.readers.introduce(message.unknownUser, this);
  }

  private readonly happened = (id: number, event: number, bytes: Buffer): void => {
    if (event === Event.AUDIT) this.parts.audit?.add(bytes.toString());
    else if (event === Event.FRAMES) this.connections.get(id)?.bytes(bytes, bytes.length);
    else {
      this.connections.get(id)?.closed();
      this.connections.delete(id);
    }
  };
}

/** Leads to a client through the thread that has its socket. */
class SharedWire implements Wire {
  /** The connection knew these before it was moved. */
  readonly remoteAddress = '';
  readonly remotePort = 0;
  readonly localAddress = '';
  readonly localPort = 0;
  private readonly post: Post;
  private readonly id: number;

  constructor(post: Post, id: number) {
    this.post = post;
    this.id = id;
  }

  write(bytes: Uint8Array, done: () => void): void {
    this.post.send(this.id, Event.FRAMES, bytes);
    done();
  }

  /** The other thread has the same limits. It stops reading when too many calls or answers wait. */
  pause(): void {}

  resume(): void {}

  end(): void {
    this.post.send(this.id, Event.END);
  }

  destroy(): void {
    this.post.send(this.id, Event.DESTROY);
  }

  giveAway(): undefined {
    return undefined;
  }
}
