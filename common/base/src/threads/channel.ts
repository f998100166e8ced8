import type { Clock, Timer } from '../env/index.js';
import { systemClock } from '../system/index.js';
import { type ErrorClassesByName, ErrorCodec } from './errors.js';

/** What is needed of a `Worker` or a `MessagePort`. */
interface Port {
  postMessage(batch: Batch, transfer: ArrayBuffer[]): void;
  on(event: 'message', listener: (batch: Batch) => void): unknown;
}

type ArgumentsOf<F> = F extends (...args: infer A) => unknown ? A : never;
type ResultOf<F> = F extends (...args: never) => infer R ? Awaited<R> : never;

/** A notification has the id 0. PERF: arrays are cloned much faster than objects, whose keys are cloned too. */
type Request = readonly [id: number, method: string, ...args: unknown[]];
type Reply = readonly [id: number, isError: boolean, value: unknown];
/** Messages that are posted together, so that the other thread wakes up once. */
type Batch = readonly (Request | Reply)[];

/** A deferred notification waits at most this long. */
const MAX_DEFERRED_MS = 20;
/** The maximum number of deferred notifications that one channel holds back. */
const MAX_DEFERRED_NOTIFICATIONS = 64;

/** The other thread has exited, so it is unknown whether it has run the call. */
export class ChannelClosed extends Error {
  override readonly name = 'ChannelClosed';
}

const transfers = new WeakMap<object, readonly ArrayBuffer[]>();

/** Marks an argument or a result, so that `buffers` move to the other thread with it, and are not copied. */
export function withTransferList<T extends object>(value: T, buffers: readonly ArrayBuffer[]): T {
  transfers.set(value, buffers);
  return value;
}

/**
 * Calls the methods of `Remote` in another thread. They begin there in the order in which they were sent. Arguments and
 * results are structured clones: a Buffer arrives as a Uint8Array, with a copy of all memory that it is a view of. An
 * error or a Failure keeps its class if it is thrown, or is itself an argument or the result.
 *
 * PERF: a call takes about 30 µs.
 */
export class ThreadChannel<Remote> {
  readonly errors: ErrorCodec;
  private readonly port: Port;
  private readonly clock: Clock;
  private readonly pending = new Map<number, { resolve(value: never): void; reject(error: unknown): void }>();
  /** The requests that came before `serve`. */
  private readonly early: Request[] = [];
  /** The notifications that `notifyLater` has not posted yet. */
  private readonly deferred: Request[] = [];
  private deferredTimer: Timer | undefined;
  private handlers: readonly object[] | undefined;
  private lastId = 0;
  private closedBy: ChannelClosed | undefined;

  constructor(port: Port, errors?: ErrorClassesByName, clock: Clock = systemClock) {
    this.port = port;
    this.clock = clock;
    this.errors = new ErrorCodec({ ChannelClosed, ...errors });
    port.on('message', (batch) => {
      for (const message of batch) this.receive(message);
    });
  }

  /** Serves the other side's requests with the methods of these objects. Earlier requests wait until this is called. */
  serve(...handlers: readonly object[]): void {
    this.handlers = handlers;
    for (const request of this.early.splice(0)) this.receive(request);
  }

  /** Rejects with what the method throws, or with ChannelClosed. */
  call<K extends keyof Remote & string>(method: K, ...args: ArgumentsOf<Remote[K]>): Promise<ResultOf<Remote[K]>> {
    return new Promise((resolve, reject) => {
      if (this.closedBy !== undefined) throw this.closedBy;
      const id = ++this.lastId;
      this.request(id, method, args);
      this.pending.set(id, { resolve, reject });
    });
  }

  /**
   * A call without a response. What the method throws is an uncaught error of its thread. Does nothing after `close`.
   */
  notify<K extends keyof Remote & string>(method: K, ...args: ArgumentsOf<Remote[K]>): void {
    this.request(0, method, args);
  }

  /**
   * Like `notify`, for bookkeeping that nobody waits for. It is posted with the next message, so the order is preserved, or
   * else after 20 ms. The arguments must not be errors, and must not change afterwards.
   */
  notifyLater<K extends keyof Remote & string>(method: K, ...args: ArgumentsOf<Remote[K]>): void {
    if (this.deferred.push([0, method, ...args]) >= MAX_DEFERRED_NOTIFICATIONS) this.flush();
    else
      this.deferredTimer ??= this.clock.setTimer(MAX_DEFERRED_MS, () => {
        this.deferredTimer = undefined;
        this.flush();
      });
  }

  /** Posts the deferred notifications now. */
  flush(): void {
    const batch = this.deferred.splice(0);
    if (batch.length > 0 && this.closedBy === undefined) this.port.postMessage(batch, []);
  }

  /** Rejects the calls that wait. Nothing is sent or received any more. */
  close(reason: string): void {
    this.closedBy ??= new ChannelClosed(reason);
    for (const { reject } of this.pending.values()) reject(this.closedBy);
    this.pending.clear();
  }

  private request(id: number, method: string, args: readonly unknown[]): void {
    this.post([id, method, ...args.map(this.errors.encode)], args);
  }

  private post(message: Request | Reply, values: readonly unknown[]): void {
    if (this.closedBy !== undefined) return;
    const buffers = values.flatMap((value) => transfers.get(value as object) ?? []);
    this.port.postMessage([...this.deferred, message], buffers);
    this.deferred.length = 0;
  }

  private receive(message: Request | Reply): void {
    if (this.closedBy !== undefined) return;
    if (typeof message[1] === 'boolean') {
      const [id, isError, value] = message;
      const call = this.pending.get(id);
      this.pending.delete(id);
      call?.[isError ? 'reject' : 'resolve'](this.errors.decode(value) as never);
    } else if (this.handlers === undefined) this.early.push(message as Request);
    else if (message[0] === 0) this.run(message as Request);
    else void this.respond(message as Request);
  }

  private run(request: Request): unknown {
    const method = request[1];
    const handler = this.handlers?.find((each) => method in each);
    if (handler === undefined) throw new TypeError(`the thread has no method ${method}`);
    return Reflect.apply(Reflect.get(handler, method), handler, request.slice(2).map(this.errors.decode));
  }

  private async respond(request: Request): Promise<void> {
    const id = request[0];
    try {
      const result = this.run(request);
      // A result that is ready is sent at once, so that no later notification overtakes it.
      const value = result instanceof Promise ? await result : result;
      this.post([id, false, this.errors.encode(value)], [value]);
    } catch (error) {
      try {
        this.post([id, true, this.errors.encode(error)], []);
      } catch {
        // The error has a field that cannot be cloned.
        this.post([id, true, this.errors.encode(new Error(String(error)))], []);
      }
    }
  }
}

/** Both ends of a channel in one thread, for tests: the first calls `A`, the second `B`. Messages are cloned as usual. */
export function channelPair<A, B>(errors?: ErrorClassesByName): [ThreadChannel<A>, ThreadChannel<B>] {
  const listeners: ((batch: Batch) => void)[] = [];
  const portOf = (side: number): Port => ({
    on: (_event, listener) => listeners.push(listener),
    postMessage(message, transfer = []) {
      const clone = structuredClone(message, { transfer: [...transfer] });
      queueMicrotask(() => listeners[1 - side]?.(clone));
    },
  });
  return [new ThreadChannel<A>(portOf(0), errors), new ThreadChannel<B>(portOf(1), errors)];
}
