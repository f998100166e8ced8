import { createServer } from 'node:net';
import {
  type DescriptorCalls,
  type ListeningPort,
  type ListenOptions,
  listenOn,
  socketError,
} from '../network/index.js';
import { SOCKET_OPTIONS, SocketDescriptor } from '../system/index.js';

/** The main thread's side of a port whose connections the workers accept. */
export class SharedPort implements ListeningPort {
  readonly host: string;
  readonly port: number;
  private readonly sockets: readonly SocketDescriptor[];

  private constructor({ host, port }: ListeningPort, sockets: readonly SocketDescriptor[]) {
    this.host = host;
    this.port = port;
    this.sockets = sockets;
  }

  /** Opens the port. Throws like `listenOn`. */
  static async open(options: ListenOptions, calls: DescriptorCalls): Promise<SharedPort> {
    const sockets: SocketDescriptor[] = [];
    const takeOver = (descriptor: number): void => {
      // Accepted sockets inherit the option.
      const errno = calls.setOption(descriptor, ...SOCKET_OPTIONS.noDelay, 1);
      if (errno < 0) throw socketError('setsockopt', errno);
      const socket = SocketDescriptor.duplicate(descriptor);
      if (socket === undefined) throw new Error('the process has no file descriptor left for a port. Raise ulimit -n');
      sockets.push(socket);
    };
    try {
      return new SharedPort(await listenOn(createServer(), { ...options, takeOver }), sockets);
    } catch (error) {
      for (const socket of sockets) socket.closeIfOpen();
      throw error;
    }
  }

  /** The listening sockets, one for each address. */
  get descriptors(): number[] {
    return this.sockets.map(({ number }) => number);
  }

  /** Stops listening. The descriptors stay open, so that no worker uses a number that has been reused. */
  close(): void {
    for (const socket of this.sockets) socket.shutDownIfOpen();
  }

  /** Closes the descriptors. All workers must have exited. */
  release(): void {
    for (const socket of this.sockets) socket.closeIfOpen();
  }
}
