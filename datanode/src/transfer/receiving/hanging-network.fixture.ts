import {
  type SocketHandler,
  type TransferNetwork,
  type TransferSocket,
  tcpTransferNetwork,
} from '@rfs/protocol/transfer';

/**
 * The network of a datanode that can hang like a stopped process. The system still accepts connections and some bytes
 * for it. But the datanode does not read or write, and does not notice when others disconnect.
 */
export class HangingNetwork implements TransferNetwork {
  readonly endOfIteration = tcpTransferNetwork.endOfIteration;
  readonly deadline = tcpTransferNetwork.deadline;
  /** How often data was sent or has arrived. */
  events = 0;
  private hangs = false;
  private readonly sockets = new Set<HangingSocket>();
  private waiting: (() => void)[] = [];

  get isHanging(): boolean {
    return this.hangs;
  }

  hang(): void {
    this.hangs = true;
    for (const socket of this.sockets) socket.stand();
  }

  goOn(): void {
    this.hangs = false;
    for (const action of this.waiting.splice(0)) action();
    for (const socket of this.sockets) socket.goOn();
  }

  /** Runs `action` now or, if the datanode hangs, when it continues. */
  whenAwake(action: () => void): void {
    if (this.hangs) this.waiting.push(action);
    else action();
  }

  async connect(
    host: string,
    port: number,
    timeoutMs: number,
    use: (socket: TransferSocket) => SocketHandler,
  ): Promise<TransferSocket> {
    await new Promise<void>((resolve) => this.whenAwake(resolve));
    return tcpTransferNetwork.connect(host, port, timeoutMs, (socket) => this.wrap(socket, use));
  }

  /** Makes a socket hang together with its datanode. */
  wrap(socket: TransferSocket, use: (socket: TransferSocket) => SocketHandler): SocketHandler {
    const wrapped = new HangingSocket(this, socket);
    this.sockets.add(wrapped);
    const user = use(wrapped);
    // A new socket starts to read as soon as it is handed over.
    if (this.hangs) queueMicrotask(() => wrapped.stand());
    return {
      room: () => user.room(),
      filled: (count) => {
        this.events++;
        user.filled(count);
      },
      adopt: (bytes) => user.adopt(bytes),
      ended: () => this.whenAwake(() => user.ended()),
      closed: (error) => {
        this.sockets.delete(wrapped);
        this.whenAwake(() => user.closed(error));
      },
    };
  }
}

class HangingSocket implements TransferSocket {
  readonly inProcess = false;
  private readonly network: HangingNetwork;
  private readonly socket: TransferSocket;
  private reads = true;

  constructor(network: HangingNetwork, socket: TransferSocket) {
    this.network = network;
    this.socket = socket;
  }

  get remoteAddress(): string {
    return this.socket.remoteAddress;
  }

  get remotePort(): number {
    return this.socket.remotePort;
  }

  get localAddress(): string {
    return this.socket.localAddress;
  }

  get waitingBytes(): number {
    return this.socket.waitingBytes;
  }

  stand(): void {
    this.socket.pause();
  }

  goOn(): void {
    if (this.reads) this.socket.resume();
  }

  write(bytes: Uint8Array, done?: (error: Error | null) => void): boolean {
    this.network.events++;
    let accepted = false;
    this.network.whenAwake(() => {
      accepted = this.socket.write(bytes, done);
    });
    return accepted;
  }

  hold(): void {
    this.network.whenAwake(() => this.socket.hold());
  }

  flush(): void {
    this.network.whenAwake(() => this.socket.flush());
  }

  pause(): void {
    this.reads = false;
    this.socket.pause();
  }

  resume(): void {
    this.reads = true;
    if (!this.network.isHanging) this.socket.resume();
  }

  end(): void {
    this.network.whenAwake(() => this.socket.end());
  }

  finish(): void {
    this.network.whenAwake(() => this.socket.finish());
  }

  destroy(): void {
    this.network.whenAwake(() => this.socket.destroy());
  }

  lend(): null {
    return null;
  }
}
