import type net from 'node:net';
import { stripIpv4MappedPrefix } from '@rfs/base/address';
import { type Network, socketDescriptorOf, systemNetwork } from '@rfs/base/network';
import { sendFile, sendNonBlocking, setReceiveLowWatermark } from '@rfs/base/system';
import type { HandedOffConnection } from '@rfs/base/threads';
import { ConnectionLost } from './connection-lost.js';
import { SLICE_BYTES, type SocketHandler, type TransferNetwork, type TransferSocket } from './sockets.js';

/** A socket of Node.js that receives into the memory of its user. */
export class NodeTransferSocket implements TransferSocket {
  readonly inProcess = false;
  private readonly user: SocketHandler;
  private socket: net.Socket | null = null;
  private remote = { address: '', port: 0 };
  /** The bytes read since the connection last yielded. */
  private sliceBytes = 0;
  private failure: Error | null = null;

  constructor(use: (socket: NodeTransferSocket) => SocketHandler) {
    this.user = use(this);
  }

  /** Takes over a connection that the main thread has accepted. */
  static over(
    handed: Pick<HandedOffConnection, 'open'>,
    use: (socket: NodeTransferSocket) => SocketHandler,
  ): NodeTransferSocket {
    const wrapper = new NodeTransferSocket(use);
    const socket = handed.open({ onread: wrapper.onread() });
    wrapper.attach(socket);
    socket.resume();
    return wrapper;
  }

  /** Makes a socket receive into the memory of its user. PERF: that takes a third of the CPU time of `data` events. */
  onread(): net.OnReadOpts {
    return {
      buffer: () => this.user.room(),
      callback: (count: number, room: Uint8Array) => {
        this.user.filled(count);
        // Node.js reads again at once when the memory was filled.
        this.sliceBytes = count < room.length ? 0 : this.sliceBytes + count;
        if (this.sliceBytes < SLICE_BYTES) return this.socket?.isPaused() !== true;
        this.sliceBytes = 0;
        setImmediate(this.nextIteration);
        return false;
      },
    };
  }

  private readonly nextIteration = (): void => {
    if (this.socket?.isPaused() === false) this.socket.resume();
  };

  attach(socket: net.Socket): void {
    const { user } = this;
    this.socket = socket;
    // The address is stored, because a closed socket no longer has it, and the log needs it.
    const storeAddress = (): void => {
      this.remote = { address: stripIpv4MappedPrefix(socket.remoteAddress), port: socket.remotePort ?? 0 };
    };
    if (socket.connecting) socket.once('connect', storeAddress);
    else storeAddress();
    socket.on('end', () => user.ended());
    socket.on('error', (error) => {
      this.failure = error;
    });
    socket.once('close', () => user.closed(this.failure));
  }

  get remoteAddress(): string {
    return this.remote.address;
  }

  get remotePort(): number {
    return this.remote.port;
  }

  get localAddress(): string {
    return stripIpv4MappedPrefix(this.socket?.localAddress);
  }

  get waitingBytes(): number {
    return this.socket?.writableLength ?? 0;
  }

  write(bytes: Uint8Array, done?: (error: Error | null) => void): boolean {
    const { socket } = this;
    if (socket === null) return false;
    // After a failed write, Node.js reports later ones with codes of its streams, such as ERR_STREAM_DESTROYED.
    if (done !== undefined) socket.write(bytes, (error) => done(error ? new ConnectionLost(error.message) : null));
    else {
      // PERF: for a few acks, going through Node's stream costs as much as the system call.
      const own = socket.writableCorked > 0 || socket.connecting ? null : this.idleDescriptor;
      const sent = own === null ? 0 : sendNonBlocking(own, bytes);
      if (sent < bytes.length) socket.write(sent === 0 ? bytes : bytes.subarray(sent));
    }
    return socket.writableLength === 0;
  }

  sendFile(head: Uint8Array, descriptor: number, position: number, length: number): number {
    const own = this.idleDescriptor;
    return own === null ? 0 : sendFile(own, head, descriptor, position, length);
  }

  hold(): void {
    this.socket?.cork();
  }

  flush(): void {
    this.socket?.uncork();
  }

  wakeAfter(bytes: number): void {
    if (this.socket?.destroyed === false) setReceiveLowWatermark(socketDescriptorOf(this.socket), bytes);
  }

  pause(): void {
    this.socket?.pause();
  }

  resume(): void {
    this.socket?.resume();
  }

  end(): void {
    // PERF: Node.js builds an error for a second end, and discards it.
    if (this.socket?.writable === true) this.socket.end();
  }

  finish(): void {
    // PERF: closing at once saves a shutdown and its event-loop iteration.
    if (this.socket?.writableLength === 0) this.socket.destroy();
    else this.socket?.destroySoon();
  }

  destroy(): void {
    this.socket?.destroy();
  }

  /** The descriptor, if one may write to it directly: the socket is open, and Node has nothing left to send. */
  get idleDescriptor(): number | null {
    const { socket } = this;
    if (socket === null || socket.destroyed || socket.writableEnded || socket.writableLength > 0) return null;
    return socketDescriptorOf(socket);
  }
}

/** The data transfer protocol's use of `network`. */
export function transferNetworkOver(network: Pick<Network, 'connect' | 'atEndOfIteration'>): TransferNetwork {
  return {
    endOfIteration: () => new Promise((resolve) => network.atEndOfIteration(resolve)),
    deadline(delayMs, action) {
      const timer = setTimeout(action, delayMs);
      return { renew: () => timer.refresh(), cancel: () => clearTimeout(timer) };
    },
    connect(host, port, timeoutMs, use) {
      return new Promise<TransferSocket>((resolve, reject) => {
        const wrapper = new NodeTransferSocket(use);
        const socket = network.connect({ host, port, timeoutMs, allowHalfOpen: true, onread: wrapper.onread() });
        wrapper.attach(socket);
        const aborted = (): void => reject(new ConnectionLost('the connection attempt was aborted'));
        socket.once('error', reject).once('close', aborted);
        socket.once('connect', () => {
          socket.off('error', reject).off('close', aborted);
          resolve(wrapper);
        });
      });
    },
  };
}

/** The TCP network of this machine. */
export const tcpTransferNetwork = /* @__PURE__ */ transferNetworkOver(systemNetwork);
