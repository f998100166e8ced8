import { constants } from 'node:os';
import { isIpAddress, stripIpv4MappedPrefix } from '@rfs/base/address';
import { assert } from '@rfs/base/assert';
import type { Clock } from '@rfs/base/env';
import {
  connectTimeoutError,
  type DescriptorCalls,
  descriptorCalls,
  PolledDescriptor,
  READABLE,
  socketError,
  type WatchedConnection,
  WRITABLE,
  watchForDeadPeer,
} from '@rfs/base/network';
import { SOCKET_OPTIONS, unrefClock } from '@rfs/base/system';
import { ConnectionLost } from './connection-lost.js';
import { tcpTransferNetwork } from './node-sockets.js';
import { SendQueue, type SentCallback } from './send-queue.js';
import { SLICE_BYTES, type SocketHandler, type TransferNetwork, type TransferSocket } from './sockets.js';

const { EAGAIN } = constants.errno;
/** The descriptor of a closed socket. A system call fails with it, and cannot reach a number that has been reused. */
const CLOSED = -1;
/** Short reads, as with a slow cipher, also end a connection's slice after this many. */
const SLICE_READS = 32;

type Use = (socket: TransferSocket) => SocketHandler;

/**
 * A TCP connection on a plain descriptor. Like a socket of Node.js, it never calls its user from within one of its methods.
 * PERF: creating and closing a `net.Socket` costs more than the system calls of a short connection.
 */
export class DescriptorSocket implements TransferSocket, WatchedConnection {
  readonly inProcess = false;
  readonly remoteAddress: string;
  readonly remotePort: number;
  descriptor: number;
  private readonly calls: DescriptorCalls;
  private readonly polled: PolledDescriptor;
  private readonly queue = new SendQueue();
  private readonly user: SocketHandler;
  private readonly onClosed: (() => void) | undefined;
  /** The memory for the next read. */
  private room: Uint8Array;
  private stopWatching: (() => void) | undefined;
  /** Set until the connection is established or has failed. */
  private onConnected: SentCallback | undefined;
  /** `ending` and `finishing` last until the queue is empty. */
  private sending: 'open' | 'ending' | 'ended' | 'finishing' = 'open';
  private receiving: 'open' | 'paused' | 'ended' = 'open';
  /** The number of calls of `hold` without their `flush`. */
  private holds = 0;
  /** True while the kernel has not accepted all that was offered to it. */
  private isFull = false;
  /** What was read since the connection last yielded. */
  private sliceBytes = 0;
  private sliceReads = 0;

  private constructor(descriptor: number, [host, port]: readonly [string, number], use: Use, onClosed?: () => void) {
    this.calls = requireCalls();
    this.descriptor = descriptor;
    this.remoteAddress = stripIpv4MappedPrefix(host);
    this.remotePort = port;
    this.onClosed = onClosed;
    this.polled = new PolledDescriptor(this.calls, descriptor, (events) => this.ready(events));
    this.user = use(this);
    this.room = this.user.room();
  }

  /**
   * Takes over a descriptor of the addon's `accept`.
   * @param onClosed is called when the descriptor has been closed
   */
  static over(descriptor: number, use: Use, onClosed?: () => void): DescriptorSocket {
    const remote = requireCalls().addressOf(descriptor, 1);
    const socket = new DescriptorSocket(descriptor, typeof remote === 'number' ? ['', 0] : remote, use, onClosed);
    if (typeof remote === 'number') socket.fail(socketError('getpeername', remote));
    else socket.begin();
    return socket;
  }

  /** Like {@link TransferNetwork.connect}, for an IP address without a zone. */
  static connect(host: string, port: number, timeoutMs: number, use: Use, clock: Clock): Promise<TransferSocket> {
    return new Promise((resolve, reject) => {
      const result = requireCalls().connect(host, port);
      const socket = new DescriptorSocket(Math.max(result, CLOSED), [host, port], use);
      const timer = clock.setTimer(timeoutMs, () => socket.fail(connectTimeoutError(timeoutMs)));
      socket.onConnected = (error) => {
        timer.cancel();
        if (error === null) resolve(socket);
        else reject(error);
      };
      if (result < 0) socket.notifyClosed(socketError('connect', result, `${host}:${port}`));
      else socket.updateEvents();
    });
  }

  get localAddress(): string {
    const local = this.calls.addressOf(this.descriptor, 0);
    return typeof local === 'number' ? '' : stripIpv4MappedPrefix(local[0]);
  }

  get waitingBytes(): number {
    return this.queue.bytes;
  }

  write(bytes: Uint8Array, done?: SentCallback): boolean {
    if (this.descriptor === CLOSED || this.sending !== 'open') {
      if (done !== undefined) process.nextTick(done, new ConnectionLost('the connection is closed'));
      return false;
    }
    this.queue.push(bytes, done);
    this.sendUnlessFull();
    return this.queue.isEmpty && this.descriptor !== CLOSED;
  }

  /** After an error this returns 0, and an ordinary write of the rest encounters the error again. */
  sendFile(head: Uint8Array, file: number, position: number, length: number): number {
    if (this.sending !== 'open' || !this.queue.isEmpty) return 0;
    return Math.max(0, this.calls.sendFile(this.descriptor, head, file, position, length));
  }

  hold(): void {
    this.holds++;
  }

  flush(): void {
    if (this.holds > 0) this.holds--;
    this.sendUnlessFull();
  }

  wakeAfter(bytes: number): void {
    this.setOption(SOCKET_OPTIONS.receiveLowWatermark, bytes);
  }

  keepAlive(idleMs: number): void {
    this.setOption(SOCKET_OPTIONS.keepAliveIdleSeconds, Math.ceil(idleMs / 1000));
    this.setOption(SOCKET_OPTIONS.keepAliveIntervalSeconds, 1);
    this.setOption(SOCKET_OPTIONS.keepAlive, 1);
  }

  pause(): void {
    if (this.receiving === 'open') this.receiving = 'paused';
    this.updateEvents();
  }

  resume(): void {
    if (this.receiving === 'paused') this.receiving = 'open';
    this.updateEvents();
  }

  end(): void {
    if (this.sending === 'open') this.sending = 'ending';
    this.holds = 0;
    this.sendUnlessFull();
  }

  finish(): void {
    this.sending = 'finishing';
    this.end();
  }

  destroy(): void {
    this.fail(null);
  }

  /** Closes the socket, and passes the error to its user. Does nothing if it is closed. */
  fail(error: Error | null): void {
    const { descriptor } = this;
    if (descriptor === CLOSED) return;
    this.descriptor = CLOSED;
    this.polled.closed();
    this.stopWatching?.();
    const errno = this.calls.closeSocket(descriptor);
    this.onClosed?.();
    this.notifyClosed(error ?? (errno < 0 ? socketError('close', errno) : null));
  }

  private notifyClosed(error: Error | null): void {
    this.onConnected?.(error ?? new ConnectionLost('the connection attempt was aborted'));
    this.onConnected = undefined;
    if (!this.queue.isEmpty) this.queue.fail(new ConnectionLost(error?.message ?? 'the connection is closed'));
    // The user learns the results of its writes first, and their continuations run before it releases its memory.
    void tcpTransferNetwork.endOfIteration().then(() => this.user.closed(error));
  }

  private begin(): void {
    if (this.descriptor === CLOSED) return;
    this.stopWatching = watchForDeadPeer(this);
    this.updateEvents();
  }

  private ready(events: number): boolean {
    if (this.onConnected !== undefined) this.completeConnect(this.onConnected);
    else if ((events & WRITABLE) !== 0) this.send();
    return (events & READABLE) !== 0 && this.receive();
  }

  private completeConnect(onConnected: SentCallback): void {
    const status = new Int32Array(1);
    const errno =
      this.calls.getOption(this.descriptor, ...SOCKET_OPTIONS.error, new Uint8Array(status.buffer)) || -status[0]!;
    if (errno < 0) this.fail(socketError('connect', errno, `${this.remoteAddress}:${this.remotePort}`));
    else this.setOption(SOCKET_OPTIONS.noDelay, 1);
    if (this.descriptor === CLOSED) return;
    this.onConnected = undefined;
    onConnected(null);
    this.begin();
    this.sendUnlessFull();
  }

  /** Reads once. Returns true if more data may have arrived, and the connection need not yield yet. */
  private receive(): boolean {
    if (this.descriptor === CLOSED || this.receiving !== 'open') return false;
    const { room } = this;
    const count = this.calls.receive(this.descriptor, room);
    if (count > 0) this.received(count);
    else if (count === 0) this.receiveEnd();
    else if (count !== -EAGAIN) this.fail(socketError('read', count));
    if (count === room.length) {
      this.sliceBytes += count;
      if (this.sliceBytes < SLICE_BYTES && ++this.sliceReads < SLICE_READS) return true;
    }
    this.sliceBytes = 0;
    this.sliceReads = 0;
    return false;
  }

  private received(count: number): void {
    this.user.filled(count);
    this.room = this.user.room();
  }

  private receiveEnd(): void {
    this.receiving = 'ended';
    this.user.ended();
    if (this.sending === 'ended') this.destroy();
    else this.updateEvents();
  }

  private sendUnlessFull(): void {
    if (!this.isFull && this.holds === 0 && this.onConnected === undefined) this.send();
  }

  /** Offers the queue to the kernel. When it is empty, completes an `end` or a `finish`. */
  private send(): void {
    const { calls, descriptor, queue } = this;
    if (descriptor === CLOSED) return;
    let errno = queue.sendTo(calls, descriptor);
    this.isFull = !queue.isEmpty;
    if (errno === 0 && !this.isFull && this.sending === 'ending') {
      this.sending = this.receiving === 'ended' ? 'finishing' : 'ended';
      if (this.sending === 'ended') errno = calls.endSending(descriptor);
    }
    if (errno < 0 && errno !== -EAGAIN) this.fail(socketError('write', errno));
    else if (!this.isFull && this.sending === 'finishing') this.destroy();
    else this.updateEvents();
  }

  private updateEvents(): void {
    if (this.descriptor === CLOSED) return;
    const established = (this.receiving === 'open' ? READABLE : 0) | (this.isFull ? WRITABLE : 0);
    const errno = this.polled.waitFor(this.onConnected === undefined ? established : WRITABLE);
    if (errno < 0) this.fail(socketError('epoll_ctl', errno));
  }

  private setOption([level, name]: readonly [number, number], value: number): void {
    if (this.descriptor === CLOSED) return;
    const errno = this.calls.setOption(this.descriptor, level, name, value);
    if (errno < 0) this.fail(socketError('setsockopt', errno));
  }
}

function requireCalls(): DescriptorCalls {
  assert(descriptorCalls !== undefined, 'sockets on plain descriptors need the native addon');
  return descriptorCalls;
}

/**
 * The TCP network of this machine, on plain descriptors. Node.js's sockets serve where the addon is missing, and for host names
 * and addresses with a zone, which need the resolver.
 * @param clock measures the time limits for connecting
 */
export function descriptorTransferNetwork(clock: Clock = unrefClock): TransferNetwork {
  return {
    ...tcpTransferNetwork,
    connect: (host, port, timeoutMs, use) =>
      descriptorCalls !== undefined && isIpAddress(host) && !host.includes('%')
        ? DescriptorSocket.connect(host, port, timeoutMs, use, clock)
        : tcpTransferNetwork.connect(host, port, timeoutMs, use),
  };
}
