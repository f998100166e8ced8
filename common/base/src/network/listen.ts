import { channel } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type ServerOpts } from 'node:net';
import type { Address } from '../address/index.js';
import { resolveUncached } from './resolver.js';
import { acceptDescriptors, acceptInBatches, socketDescriptorOf } from './socket-handles.js';

/** The default length of a listen queue, and the default of Linux's upper limit for it, net.core.somaxconn. */
export const LISTEN_BACKLOG = 4096;

/** The diagnostics channel that gets the Address of each port that `listenOn` has opened. */
export const LISTENING_CHANNEL = 'rfs.listening';

export interface ListenOptions extends Address {
  /** The maximum number of connections that may wait to be accepted. */
  readonly backlog?: number | undefined;
  /**
   * Gets the descriptor of each accepted connection, with TCP_NODELAY set, instead of the server's `connection` listeners. The
   * descriptor is closed when this returns. PERF: a `net.Socket` costs more than accepting the connection.
   */
  readonly onDescriptor?: (descriptor: number) => void;
  /**
   * Gets the descriptor of each listening socket, for a caller that accepts connections on a duplicate. The descriptor is
   * closed when this returns, so the server accepts nothing.
   */
  readonly takeOver?: (descriptor: number) => void;
}

/** `host` is the first numeric address on which the port is open, or the wildcard that was requested. */
export interface ListeningPort extends Address {
  /** Stops accepting connections on all addresses. Open connections stay open. */
  close(): void;
}

/** The errors for an address that this machine does not have. */
const NOT_LOCAL = ['EADDRNOTAVAIL', 'EAFNOSUPPORT'];

/**
 * Makes `server` accept connections on all addresses of `host` that this machine has. As in Java, 0.0.0.0 means all
 * interfaces, with IPv4 and IPv6. Port 0 means any free port. The code that reads from an accepted socket passes it to
 * `destroyOnDeadPeer`.
 * @throws the errors of name resolution and of `listen`, such as EADDRINUSE
 */
export async function listenOn(
  server: Server,
  { host, port, backlog = LISTEN_BACKLOG, onDescriptor, takeOver }: ListenOptions,
): Promise<ListeningPort> {
  // Without a host, Node.js listens on :: for both families, or on 0.0.0.0 if the machine has no IPv6.
  const addresses = host === '0.0.0.0' ? [undefined] : await resolveUncached(host);
  const listening: Server[] = [];
  const close = (): void => {
    for (const each of listening) each.close();
  };
  let first: AddressInfo | undefined;
  let notLocal: unknown;
  for (const address of addresses) {
    const next = first === undefined ? server : additionalListener(server);
    try {
      await once(next.listen({ host: address, port: first?.port ?? port, backlog }), 'listening');
      listening.push(next);
      if (onDescriptor !== undefined) acceptDescriptors(next, onDescriptor);
      acceptInBatches(next);
      first ??= next.address() as AddressInfo;
      if (takeOver !== undefined) {
        takeOver(socketDescriptorOf(next));
        next.close();
      }
      channel(LISTENING_CHANNEL).publish({ host: address ?? host, port: first.port } satisfies Address);
    } catch (error) {
      notLocal ??= error;
      if (NOT_LOCAL.includes((error as NodeJS.ErrnoException).code ?? '')) continue;
      close();
      throw error;
    }
  }
  if (first === undefined) throw notLocal;
  // A failed accept must not end the process. libuv reports none: without descriptors, it closes the waiting connections.
  for (const each of listening) each.on('error', () => undefined);
  return { host: host === '0.0.0.0' ? host : first.address, port: first.port, close };
}

/** A server that accepts connections as `server` does, and passes them to it. */
function additionalListener(server: Server): Server {
  const { allowHalfOpen, pauseOnConnect, noDelay } = server as ServerOpts;
  return createServer({ allowHalfOpen, pauseOnConnect, noDelay }, (socket) => server.emit('connection', socket));
}
