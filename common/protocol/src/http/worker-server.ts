import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock } from '@rfs/base/env';
import type { HandedOffConnection } from '@rfs/base/threads';
import type { TlsTerminator } from './connection.js';

/** An HTTP server in a worker thread. The main thread listens on its ports and hands connections over. */
export interface WorkerHttpServer {
  /** Serves a connection of the kind `http` or `https`. */
  readonly accept: (connection: HandedOffConnection) => void;
  /** Closes idle connections, and gives running requests a limited time. */
  readonly close: () => Promise<void>;
}

/** The connections of a server that does not listen itself. Node.js does not wait for these when the server closes. */
export class WorkerHttpConnections {
  private readonly server: Server;
  private readonly tls: TlsTerminator | undefined;
  private readonly sockets = new Set<Socket>();

  constructor(server: Server, tls: TlsTerminator | undefined) {
    this.server = server;
    this.tls = tls;
    // The server enables its timeouts at this event. They also apply to connections that are handed over.
    server.emit('listening');
  }

  readonly accept = ({ kind, open }: HandedOffConnection): void => {
    const tls = kind === 'https' ? (this.tls as TlsTerminator) : undefined;
    const socket = open({ allowHalfOpen: tls === undefined });
    this.sockets.add(socket.once('close', () => this.sockets.delete(socket)));
    (tls?.server ?? this.server).emit('connection', socket);
  };

  /**
   * Aborts pending handshakes. Resolves when the other connections are closed: by the server, or forcibly after
   * `drainMs`.
   */
  async close(clock: Clock, drainMs: number): Promise<void> {
    const deadline = clock.setTimer(drainMs, () => {
      for (const socket of this.sockets) socket.destroy();
    });
    const closed = [...this.sockets].map((socket) => new Promise((resolve) => socket.once('close', resolve)));
    await Promise.all([this.tls?.close(), ...closed]);
    deadline.cancel();
  }
}
