import type net from 'node:net';
import { TLSSocket } from 'node:tls';
import { stripIpv4MappedPrefix } from '@rfs/base/address';
import {
  type AcceptedConnection,
  type ConnectOptions,
  connectTls,
  type ListeningPort,
  type Network,
  socketDescriptorOf,
} from '@rfs/base/network';
import { sendNonBlocking } from '@rfs/base/system';
import { explainTlsError, type RpcTlsOptions, TlsAcceptor } from './tls.js';

/** One TCP connection. This interface is all that the rest of this directory knows about the network. */
export interface RpcSocket {
  /** The numeric address of the other end. IPv4 addresses have no IPv6 prefix. Empty after the connection has ended. */
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** True when TLS has proven that the other end is a member of the cluster. Valid from the first bytes on. */
  readonly isMember: boolean;
  /**
   * Sends `bytes`, which must not change until `done` is called. That may happen before this returns. After an error,
   * `closed` is called instead of `done`.
   */
  write(bytes: Uint8Array, done: () => void): void;
  /** Stops reading. Data on its way may still arrive. */
  pause(): void;
  resume(): void;
  /** Sends the written data, then closes. */
  end(): void;
  /** Closes at once. */
  destroy(): void;
}

export interface DialedRpcSocket extends RpcSocket {
  readonly localAddress: string;
}

/** The events of a wire. `closed` is called exactly once, as the last one. */
export interface RpcSocketEvents {
  /**
   * Bytes have arrived: `memory` up to `length`. The memory is reused after this returns, so copy what you need to
   * keep.
   */
  bytes(memory: Buffer, length: number): void;
  closed(error: Error | null): void;
}

/** The address and options of a listening port. */
export interface RpcListenOptions {
  readonly host: string;
  /** 0 means any free port. */
  readonly port: number;
  /** The maximum number of connections that may wait to be accepted. */
  readonly backlog: number;
  /** Switches Nagle's algorithm off. */
  readonly noDelay: boolean;
  readonly tls?: RpcTlsOptions | undefined;
}

/** Where to connect, and how. */
export interface RpcDialOptions extends Omit<ConnectOptions, 'onread'> {
  readonly tls?: RpcTlsOptions | undefined;
  /** The connection does not keep the process alive. */
  readonly unref?: boolean | undefined;
}

/** Opens a port. `accept` gets each new connection and returns the handler of its events. */
export function listenForRpc(
  network: Network,
  { host, port, backlog, noDelay, tls }: RpcListenOptions,
  accept: (wire: RpcSocket) => RpcSocketEvents,
  done: (result: ListeningPort | Error) => void,
): void {
  const acceptor = tls && new TlsAcceptor(tls);
  const onConnection = (open: AcceptedConnection): void => {
    const wire = new TcpRpcSocket();
    const accepted = open(acceptor ? undefined : wire.onread);
    wire.use(accepted);
    // The server's limits for new connections apply from here on, so they cover the handshake of TLS too.
    wire.attach(accept(wire));
    if (acceptor) acceptor.accept(accepted, (secured) => wire.continueOn(secured));
    else wire.resume();
  };
  network.listen({ host, port, backlog, noDelay }, onConnection).then((opened) => {
    const close = (): void => {
      opened.close();
      acceptor?.close();
    };
    done({ ...opened, close });
  }, done);
}

/**
 * Connects. `opened` is called before any event. If connecting fails, only `closed`
 * is called.
 */
export function dialRpc(
  network: Network,
  { tls, unref, ...target }: RpcDialOptions,
  events: RpcSocketEvents,
  opened: () => void,
): DialedRpcSocket {
  const wire = new TcpRpcSocket();
  const options = { ...target, onread: wire.onread };
  const socket = tls ? connectTls(options, tls.connectOptions()) : network.connect(options);
  socket.once(tls ? 'secureConnect' : 'connect', opened);
  if (unref) socket.unref();
  wire.use(socket);
  wire.attach(events, tls);
  // Nobody listens for 'data' events, but only a socket that is read from notices that the other end has closed.
  wire.resume();
  return wire;
}

/** Usually more than the kernel returns in one read. */
const RECEIVE_BYTES = 262_144;
/**
 * The memory into which all wires are read. It can be shared, because bytes are handled before the next read.
 *
 * PERF: with 'data' events, each read would allocate 64 KiB of memory, cut it to the bytes that came, and pass it
 * through a queue.
 */
const received = Buffer.allocUnsafeSlow(RECEIVE_BYTES);

class TcpRpcSocket implements DialedRpcSocket {
  private socket!: net.Socket;
  private events!: RpcSocketEvents;

  readonly onread: net.OnReadOpts = {
    buffer: received,
    callback: (length) => {
      this.events.bytes(received, length);
      return !this.socket.isPaused();
    },
  };

  /** Must be called first, with a socket that was created with `onread`, unless `continueOn` follows. */
  use(socket: net.Socket): void {
    this.socket = socket;
  }

  /** @param tls what the connection was dialled with */
  attach(events: RpcSocketEvents, tls?: RpcTlsOptions): void {
    let failed: Error | null = null;
    this.events = events;
    this.socket.on('error', (error) => {
      failed = tls ? explainTlsError(error, tls) : error;
    });
    this.socket.once('close', () => events.closed(failed));
  }

  /** Reads from `socket`, which is the accepted one or TLS on top of it. Both end together. */
  continueOn(socket: net.Socket): void {
    const accepted = this.socket;
    this.socket = socket;
    if (socket !== accepted) socket.on('error', (error) => accepted.destroy(error));
    socket.on('data', (bytes: Buffer) => this.events.bytes(bytes, bytes.length)).resume();
  }

  get isMember(): boolean {
    return this.socket instanceof TLSSocket;
  }

  get remoteAddress(): string {
    return stripIpv4MappedPrefix(this.socket.remoteAddress);
  }

  get remotePort(): number {
    return this.socket.remotePort ?? 0;
  }

  get localAddress(): string {
    return stripIpv4MappedPrefix(this.socket.localAddress);
  }

  write(bytes: Uint8Array, done: () => void): void {
    const sentBytes = this.sendDirectly(bytes);
    if (sentBytes === bytes.length) {
      done();
      return;
    }
    this.socket.write(sentBytes === 0 ? bytes : bytes.subarray(sentBytes), (error) => {
      if (!error) done();
    });
  }

  /**
   * Gives the kernel as many bytes as it takes at once, and returns their number. PERF: a write to the stream costs a
   * request object and a tick, as much again as the system call.
   */
  private sendDirectly(bytes: Uint8Array): number {
    const { socket } = this;
    if (socket instanceof TLSSocket || socket.connecting || !socket.writable || socket.writableLength > 0) return 0;
    const descriptor = socketDescriptorOf(socket);
    return descriptor < 0 ? 0 : sendNonBlocking(descriptor, bytes);
  }

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  end(): void {
    this.socket.end();
  }

  destroy(): void {
    this.socket.destroy();
  }
}
