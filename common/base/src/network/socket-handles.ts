// All uses of `_handle`, the private libuv handle of Node.js's sockets and servers. `node:cluster` uses it in the same
// ways (docs/contributing/datanode.md#the-data-path).
import { once } from 'node:events';
import {
  type AddressInfo,
  connect,
  createServer,
  type OnReadOpts,
  type Server,
  Socket,
  type SocketConstructorOpts,
} from 'node:net';
import { StartRefused } from '../failure/index.js';
import { loadTcpSystemCalls } from '../system/index.js';

interface TcpHandle {
  readonly fd: number;
  onconnection(errno: number, accepted: TcpHandle): void;
  setNoDelay(enable: boolean): void;
  /** Adopts a descriptor. Returns 0, or a negative error number. */
  open(descriptor: number): number;
  close(): void;
}

/** Runtimes other than Node.js, in which the client also works, may have no handle. */
interface HandleOwner {
  _handle?: TcpHandle | null;
}

const CHECK_TIMEOUT_MS = 5000;
/** The maximum number of connections that a port accepts in one event-loop iteration. */
const ACCEPT_BATCH = 256;
/** The constructor argument of a handle for a connection, as opposed to a server. */
const CONNECTION_HANDLE = 0;

/** The file descriptor of a socket, or -1 if it has none: before it connects, after it has closed, and on Windows. */
export function socketDescriptorOf(socket: Socket | Server): number {
  return (socket as HandleOwner)._handle?.fd ?? -1;
}

/**
 * Moves an open connection to a new socket that receives into the caller's memory. Node.js has `onread` only for
 * outgoing connections. The old socket can only be destroyed afterwards, which does not affect the connection.
 */
export function rewrapSocketWithReadBuffer(
  socket: Socket,
  options: { readonly onread: OnReadOpts; readonly allowHalfOpen?: boolean },
): Socket {
  const owner = socket as HandleOwner;
  const adopting = { ...options, handle: owner._handle, readable: true, writable: true };
  owner._handle = null;
  // The documented `handle` is a BoundSocket, but the constructor takes any handle.
  return new Socket(adopting as SocketConstructorOpts);
}

/**
 * Makes a listening server pass the descriptor of each accepted connection to `onDescriptor`, with TCP_NODELAY set,
 * instead of emitting `connection`. The descriptor is closed when `onDescriptor` returns.
 */
export function acceptDescriptors(server: Server, onDescriptor: (descriptor: number) => void): void {
  const handle = (server as HandleOwner)._handle!;
  const reportError = handle.onconnection;
  // Accepted sockets inherit the option.
  handle.setNoDelay(true);
  handle.onconnection = (errno, accepted) => {
    if (errno !== 0) return reportError.call(handle, errno, accepted);
    onDescriptor(accepted.fd);
    accepted.close();
  };
}

/**
 * Makes a listening server accept many waiting connections at once. libuv accepts one in each event-loop iteration, so
 * the listen queue would overflow while each iteration also runs a slice of background work. Linux only. Must be called
 * after {@link acceptDescriptors}.
 */
export function acceptInBatches(server: Server): void {
  const tcp = loadTcpSystemCalls();
  if (tcp === undefined) return;
  const handle = (server as HandleOwner)._handle!;
  const deliver = handle.onconnection;
  handle.onconnection = (errno, first) => {
    deliver.call(handle, errno, first);
    for (let count = 1; errno === 0 && count < ACCEPT_BATCH && server.listening; count++) {
      // libuv handles a lasting error, such as EMFILE, in the next iteration.
      const descriptor = tcp.accept(handle.fd);
      if (descriptor < 0) return;
      const accepted = handleLike(first);
      if (accepted.open(descriptor) === 0) deliver.call(handle, 0, accepted);
      else {
        accepted.close();
        tcp.close(descriptor);
      }
    }
  };
}

/** An unopened handle of the same kind: TCP or UNIX domain. */
function handleLike(other: TcpHandle): TcpHandle {
  return Reflect.construct(other.constructor, [CONNECTION_HANDLE]);
}

/**
 * Tries the functions of this module on two loopback connections, for the startup of a daemon.
 * @returns undefined if they work, or the error of the loopback interface that has prevented the check
 * @throws StartRefused if this version of Node.js does not support one of them
 */
export async function selfTestSocketHandles(): Promise<Error | undefined> {
  const server = createServer({ pauseOnConnect: true });
  const sockets: Socket[] = [];
  // A network failure or a timeout proves nothing about Node.js.
  const abort = new AbortController();
  const { signal } = abort;
  const timer = setTimeout(() => abort.abort(new Error('the connection has timed out')), CHECK_TIMEOUT_MS);
  const sendByte = (): void => {
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    sockets.push(client.on('error', (error) => abort.abort(error)).end('.'));
  };
  server.on('error', (error) => abort.abort(error)).on('connection', (socket) => sockets.push(socket));
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening', { signal });
    sendByte();
    const [accepted] = (await once(server, 'connection', { signal })) as [Socket];
    const descriptor = socketDescriptorOf(accepted);
    if (descriptor < 0) throw new Error('a socket has no file descriptor');

    const unopened = handleLike((accepted as HandleOwner)._handle!);
    unopened.close();
    if (typeof unopened.open !== 'function') throw new Error('a socket cannot adopt a descriptor');

    const buffer = new Uint8Array(1);
    const taken = rewrapSocketWithReadBuffer(accepted, { onread: { buffer, callback: () => true } });
    sockets.push(taken);
    if (socketDescriptorOf(taken) === descriptor) await once(taken.resume(), 'end', { signal });
    if (buffer[0] === 0) throw new Error('an accepted connection cannot be read into a given buffer');

    acceptDescriptors(server, (number) => server.emit('descriptor', number));
    sendByte();
    const [first] = await Promise.race(['descriptor', 'connection'].map((event) => once(server, event, { signal })));
    if (typeof first !== 'number' || first < 0) throw new Error('a server cannot accept plain descriptors');
    return undefined;
  } catch (error) {
    if (signal.aborted) return signal.reason as Error;
    throw new StartRefused(
      `Node.js ${process.versions.node} has changed socket internals that rfs needs: ${(error as Error).message}. ` +
        'Use Node.js 26, or a newer release of rfs',
    );
  } finally {
    clearTimeout(timer);
    server.close();
    for (const socket of sockets) socket.destroy();
  }
}
