import type { OnReadOpts, Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { Random } from '@rfs/base/env';
import type { AcceptedConnection, ConnectOptions, ListeningPort, Network } from '@rfs/base/network';
import type { SimProcess } from '../../world/process.js';
import { type SimHost, type SimTcp, TcpEnd } from './tcp.js';

const CONNECT_TIMEOUT_MS = 20_000;
/** One in this many reads returns only some of the bytes that have arrived. */
const SHORT_READ_ONE_IN = 8;

type SocketOptions = Pick<ConnectOptions, 'onread' | 'allowHalfOpen'>;

/** The network as one thread sees it. Its sockets and ports close when it ends. */
export class SimThreadNetwork implements Network {
  readonly tcp: SimTcp;
  readonly thread: SimProcess;
  readonly random: Random;
  /** The connections that this thread must close. */
  readonly ends = new Set<TcpEnd>();
  private readonly host: SimHost;

  constructor(tcp: SimTcp, host: SimHost, thread: SimProcess, random: Random) {
    this.tcp = tcp;
    this.host = host;
    this.thread = thread;
    this.random = random;
    thread.whenEnded(() => {
      for (const end of this.ends) end.close();
    });
  }

  connect({ host, port, timeoutMs = CONNECT_TIMEOUT_MS, ...options }: ConnectOptions): Socket {
    const end = new TcpEnd(this.tcp, this.host, ++this.host.lastPort, this.tcp.resolve(host)!, port);
    const socket = this.open(end, options);
    const timer = this.thread.setTimer(timeoutMs, () =>
      socket.destroy(new Error(`could not connect within ${timeoutMs} ms`)),
    );
    end.connect();
    return socket.once('connect', () => timer.cancel()).once('close', () => timer.cancel());
  }

  readonly listen: Network['listen'] = async ({ port }, accept) =>
    this.listenForEnds(port, (end) => accept(this.accepted(end)));

  /** Makes this thread the owner of a connection that a port has accepted. */
  accepted(end: TcpEnd): AcceptedConnection {
    this.ends.add(end);
    return (onread) => this.open(end, { ...(onread && { onread }) }).pause();
  }

  /** This network, with another way to open ports. */
  with(listen: Network['listen']): Network {
    const { atEndOfIteration } = this;
    return {
      listen,
      atEndOfIteration,
      connect: (options) => this.connect(options),
      resolve: (name) => this.resolve(name),
    };
  }

  /** Opens a port. The kernel accepts connections also while the thread is paused. */
  listenForEnds(port: number, accept: (end: TcpEnd) => void): ListeningPort {
    const { host, thread } = this;
    const listener = (end: TcpEnd): void => {
      this.ends.add(end);
      thread.run(() => accept(end));
    };
    const close = (): void => {
      if (host.listeners.get(port) === listener) host.listeners.delete(port);
    };
    host.listeners.set(port, listener);
    thread.whenEnded(close);
    return { host: host.ip, port, close };
  }

  /** The socket has those members of `net.Socket` that the product uses. */
  open(end: TcpEnd, options: SocketOptions): Socket {
    this.ends.add(end);
    return new SimSocket(this, end, options) as Duplex as Socket;
  }

  async resolve(name: string): Promise<readonly string[]> {
    return [this.tcp.resolve(name)?.ip ?? name];
  }

  readonly atEndOfIteration = (action: () => void): void => void this.thread.setTimer(0, action);
}

/** A `net.Socket` with `onread`. Node's own stream does the corking, the queueing of writes and the order of events. */
class SimSocket extends Duplex {
  connecting: boolean;
  private readonly network: SimThreadNetwork;
  private readonly kernel: TcpEnd;
  private readonly onread: OnReadOpts;
  private room: Uint8Array;
  private isReading = true;
  private hasEnded = false;
  private isPollDue = false;
  /** What the kernel has not accepted of the current write. */
  private writing: { pieces: Uint8Array[]; done(error?: Error): void } | undefined;

  constructor(network: SimThreadNetwork, end: TcpEnd, { onread, allowHalfOpen = false }: SocketOptions) {
    super({ allowHalfOpen });
    this.network = network;
    this.kernel = end;
    this.onread = onread!;
    this.connecting = !end.isConnected;
    this.room = this.nextRoom();
    end.onChange = () => this.pollSoon();
    if (end.isConnected) this.pollSoon();
  }

  get remoteAddress(): string {
    return this.kernel.remoteHost.ip;
  }

  get remotePort(): number {
    return this.kernel.remotePort;
  }

  get localAddress(): string {
    return this.kernel.host.ip;
  }

  get localPort(): number {
    return this.kernel.port;
  }

  override pause(): this {
    this.isReading = false;
    return super.pause();
  }

  override resume(): this {
    if (!this.isReading) this.pollSoon();
    this.isReading = true;
    return super.resume();
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  override _read(): void {}

  override _writev(chunks: { chunk: Uint8Array }[], done: (error?: Error) => void): void {
    this.writing = { pieces: chunks.map(({ chunk }) => chunk), done };
    this.continueWriting();
  }

  override _final(done: () => void): void {
    if (this.connecting) this.once('connect', () => this._final(done));
    else {
      this.kernel.shutDown();
      done();
    }
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const { writing, network } = this;
    this.writing = undefined;
    this.kernel.close();
    network.ends.delete(this.kernel);
    network.atEndOfIteration(() => {
      writing?.done(socketError('ECANCELED'));
      done(error);
    });
  }

  private nextRoom(): Uint8Array {
    const { buffer } = this.onread;
    return typeof buffer === 'function' ? buffer() : buffer;
  }

  private pollSoon(): void {
    if (this.isPollDue) return;
    const { thread, tcp } = this.network;
    this.isPollDue = true;
    tcp.scheduler.after(0, () => thread.receive(this.kernel.remoteHost.endpoint, () => this.poll()));
  }

  /** Reads at most once, because Node.js runs the microtasks between two reads. */
  private poll(): void {
    const { kernel } = this;
    this.isPollDue = false;
    if (this.destroyed) return;
    if (this.connecting && kernel.isConnected) {
      this.connecting = false;
      this.emit('connect');
      this.pollSoon();
      return;
    }
    this.continueWriting();
    if (this.destroyed || !this.isReading || this.hasEnded) return;
    if (kernel.hasData) this.readOnce();
    else if (kernel.hasReceivedFin) {
      this.hasEnded = true;
      this.push(null);
      this.read(0);
    } else if (kernel.error !== undefined) this.destroy(socketError(kernel.error));
  }

  private readOnce(): void {
    const { kernel, room } = this;
    const { random } = this.network;
    const count = kernel.read(random.below(SHORT_READ_ONE_IN) === 0 ? room.subarray(0, 1 + random.below(600)) : room);
    if (this.onread.callback(count, room) === false) this.isReading = false;
    this.room = this.nextRoom();
    if (kernel.hasData || kernel.hasReceivedFin || kernel.error !== undefined) this.pollSoon();
  }

  private continueWriting(): void {
    const { writing, kernel } = this;
    if (writing === undefined || this.connecting) return;
    const { pieces } = writing;
    while (kernel.error === undefined && pieces.length > 0) {
      const piece = pieces.shift()!;
      const count = kernel.write(piece);
      if (count === piece.length) continue;
      pieces.unshift(piece.subarray(count));
      return;
    }
    this.writing = undefined;
    writing.done(kernel.error === undefined ? undefined : socketError(kernel.error));
  }
}

function socketError(code: string): Error {
  return Object.assign(new Error(code), { code });
}
