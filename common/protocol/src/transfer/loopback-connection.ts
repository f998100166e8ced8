import { RingBuffer } from '@rfs/base/collections';
import { DataConnection, type DataConnectionContext } from './connection.js';
import { ConnectionLost } from './connection-lost.js';
import type { SocketHandler, TransferSocket } from './sockets.js';

/** Smaller pieces are copied. They are messages, and the server may keep parts of them. */
const MIN_ADOPTED_BYTES = 4096;
const HERE = 'this process';

/**
 * Connects a datanode to its own data port without the network. WebHDFS is a client within the datanode, and sending a byte
 * through the kernel and back costs as much as writing it to the page cache. The server gets the client's packets without a
 * copy, so they must not change until they are acknowledged.
 * @param accept the data port, which serves the other end
 */
export function connectInProcess(
  context: DataConnectionContext,
  idleLimitMs: number,
  accept: (socket: TransferSocket) => SocketHandler,
): DataConnection {
  const [client, server] = [new LoopbackSocket(true), new LoopbackSocket(false)];
  const connection = new DataConnection(context, idleLimitMs).attach(client);
  client.join(server, connection);
  server.join(client, accept(server));
  return connection;
}

interface Write {
  /** What the other end does not have yet. */
  bytes: Uint8Array;
  isAdoptable: boolean;
  readonly done: ((error: Error | null) => void) | undefined;
}

/** One end of a connection within a process. Data arrives in a later microtask, and either end closes both. */
class LoopbackSocket implements TransferSocket {
  readonly remoteAddress = HERE;
  readonly remotePort = 0;
  readonly localAddress = HERE;
  readonly inProcess = true;
  waitingBytes = 0;
  private readonly lendsPackets: boolean;
  private readonly writes = new RingBuffer<Write>();
  private peer!: LoopbackSocket;
  private user!: SocketHandler;
  private state: 'open' | 'ending' | 'destroyed' | 'closed' = 'open';
  private isPaused = false;
  private isScheduled = false;

  constructor(lendsPackets: boolean) {
    this.lendsPackets = lendsPackets;
  }

  join(peer: LoopbackSocket, user: SocketHandler): void {
    this.peer = peer;
    this.user = user;
  }

  write(bytes: Uint8Array, done?: (error: Error | null) => void): boolean {
    this.writes.push({ bytes, isAdoptable: this.lendsPackets && bytes.length >= MIN_ADOPTED_BYTES, done });
    this.waitingBytes += bytes.length;
    this.schedule();
    return false;
  }

  /** There is no advantage in collecting data here. */
  hold(): void {}

  flush(): void {}

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.peer.schedule();
  }

  end(): void {
    if (this.state === 'open') this.state = 'ending';
    this.schedule();
  }

  finish(): void {
    this.end();
  }

  destroy(): void {
    if (this.state !== 'closed') this.state = 'destroyed';
    this.schedule();
  }

  private get isUp(): boolean {
    return this.state === 'open' || this.state === 'ending';
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    queueMicrotask(this.pump);
  }

  private readonly pump = (): void => {
    const { peer, writes } = this;
    this.isScheduled = false;
    while (writes.length > 0 && this.isUp && peer.isUp && !peer.isPaused) this.deliver(writes.peek()!);
    if (this.state === 'open' || (this.state === 'ending' && writes.length > 0)) return;
    this.close();
    peer.close();
  };

  private deliver(write: Write): void {
    const { user } = this.peer;
    const { bytes } = write;
    let count = bytes.length;
    if (!write.isAdoptable || !user.adopt(bytes)) {
      const room = user.room();
      count = Math.min(room.length, count);
      room.set(bytes.subarray(0, count));
      user.filled(count);
    }
    this.waitingBytes -= count;
    if (count === bytes.length) this.writes.shift()!.done?.(null);
    else Object.assign(write, { bytes: bytes.subarray(count), isAdoptable: false });
  }

  private close(): void {
    const wasClosed = this.state === 'closed';
    this.state = 'closed';
    while (this.writes.length > 0) this.writes.shift()!.done?.(new ConnectionLost('the connection is closed'));
    this.waitingBytes = 0;
    if (!wasClosed) this.user.closed(null);
  }
}
