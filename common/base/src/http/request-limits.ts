import type { IncomingMessage, RequestListener, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { acceptedConnections } from '../connections/index.js';
import { type Clock, PeriodicTask } from '../env/index.js';
import { unrefClock } from '../system/index.js';

/** The time for the head of a request, for its body, and for the rest of a body that is discarded after the response. */
const DEADLINE_MS = 30_000;
/** For unfinished requests and unread responses of one server. */
const MAX_BUFFERED_BYTES = 256 << 20;
/** The same for the server of a worker thread, of which a daemon may have many. */
export const MAX_WORKER_BUFFERED_BYTES = 64 << 20;
/** The limits on the requests that wait behind an unfinished response. */
const MAX_PIPELINED_REQUESTS = 128;
const MAX_PIPELINED_BYTES = 128 << 10;
const SWEEP_MS = 500;

/** The state of one connection. */
interface Connection {
  readonly socket: Socket;
  /** Undefined until the first login. */
  user: string | undefined;
  /** The request whose body must be complete at `deadlineMs`. */
  unfinished: IncomingMessage | undefined;
  deadlineMs: number;
  /** `transfer`: the handler limits the request. `discarding`: the response was sent before the body was complete. */
  phase: 'request' | 'transfer' | 'discarding';
  /** The value of `socket.bytesRead` at the end of the last exchange. */
  releasedBytes: number;
  pipelinedCount: number;
  pipelinedBytes: number;
}

const connections = new WeakMap<Socket, Connection>();

/** The socket of a request. A stream that wraps a socket has it in `base`. */
export function socketOf({ socket }: IncomingMessage): Socket {
  return (socket as { readonly base?: Socket }).base ?? socket;
}

/** Counts the request's connection for a user instead of its address. */
export function attributeConnection(request: IncomingMessage, user: string): void {
  const socket = socketOf(request);
  acceptedConnections.logIn(socket, user);
  const connection = connections.get(socket);
  if (connection !== undefined) connection.user ??= user;
}

/**
 * Exempts a request from the deadline and the memory limit of {@link limitRequests} until its response ends. The handler
 * must limit the number of such requests, and must read the body only after it has authorized the caller.
 */
export function declareTransfer(request: IncomingMessage): void {
  const connection = connections.get(socketOf(request));
  if (connection === undefined) return;
  connection.phase = 'transfer';
  connection.unfinished = undefined;
}

/**
 * Applies the limits that every HTTP port has: connections are counted, heads and bodies have a deadline, and buffered
 * requests and responses share a memory limit. A connection that exceeds a limit is closed. Call it before the server
 * listens.
 * @returns the listener to register instead of `listener`
 */
export function limitRequests(
  server: Server,
  listener: RequestListener,
  maxBufferedBytes = MAX_BUFFERED_BYTES,
  clock: Clock = unrefClock,
): RequestListener {
  const open = new Set<Connection>();
  const sweep = new PeriodicTask(clock, SWEEP_MS, () => {
    closeOverdue(open, clock.monotonicMs());
    closeLargest(open, maxBufferedBytes);
  });
  // The request timeout of Node.js has no exemptions.
  Object.assign(server, { headersTimeout: DEADLINE_MS, requestTimeout: 0, connectionsCheckingInterval: 5000 });
  server.on('connection', (socket: Socket) => {
    // A stream that wraps a socket is not an additional connection.
    if ('base' in socket) return;
    const connection: Connection = {
      ...{ socket, user: undefined, unfinished: undefined, deadlineMs: 0, phase: 'request' },
      ...{ releasedBytes: 0, pipelinedCount: 0, pipelinedBytes: 0 },
    };
    connections.set(socket, connection);
    open.add(connection);
    sweep.start();
    socket.once('close', () => open.delete(connection) && open.size === 0 && sweep.stop());
    acceptedConnections.addSocket(socket);
  });
  return (request, response) => {
    const connection = connections.get(socketOf(request)) as Connection;
    if (response.socket !== null) serve(connection, request, response, listener, clock);
    else awaitTurn(connection, request, response, () => serve(connection, request, response, listener, clock));
  };
}

function serve(
  connection: Connection,
  request: IncomingMessage,
  response: ServerResponse,
  listener: RequestListener,
  clock: Clock,
): void {
  const startDeadline = (phase: Connection['phase']): void => {
    connection.phase = phase;
    connection.unfinished = request;
    connection.deadlineMs = clock.monotonicMs() + DEADLINE_MS;
  };
  const release = (): void => {
    if (connection.unfinished !== request && connection.unfinished !== undefined) return;
    connection.phase = 'request';
    connection.unfinished = undefined;
    connection.releasedBytes = connection.socket.bytesRead;
  };
  startDeadline('request');
  response.on('finish', () => {
    if (request.complete) return release();
    startDeadline('discarding');
    // Node.js discards only a body that nobody has begun to read. The next request would wait behind any other.
    request.once('end', release).resume();
  });
  listener(request, response);
}

/**
 * Starts a pipelined request only when its response has the socket. Node.js emits no `close` for a response that waits
 * behind another one, so what its handler had taken (a permit, a thread, an open file) would never be released.
 */
function awaitTurn(
  connection: Connection,
  request: IncomingMessage,
  response: ServerResponse,
  start: () => void,
): void {
  const { url = '', rawHeaders, headers } = request;
  const bodyBytes = 'transfer-encoding' in headers ? Infinity : Number(headers['content-length'] ?? 0);
  // Node.js stops reading when a body fills the buffer of its stream.
  const bytes = url.length + rawHeaders.join('').length + Math.min(bodyBytes, request.readableHighWaterMark);
  if (++connection.pipelinedCount > MAX_PIPELINED_REQUESTS || connection.pipelinedBytes > MAX_PIPELINED_BYTES) {
    request.socket.destroy();
  }
  connection.pipelinedBytes += bytes;
  response.once('socket', () => {
    connection.pipelinedCount--;
    connection.pipelinedBytes -= bytes;
    // Node.js is still in the middle of handing the socket over.
    queueMicrotask(() => request.socket.destroyed || start());
  });
}

function closeOverdue(open: Iterable<Connection>, nowMs: number): void {
  for (const { socket, unfinished, deadlineMs } of open) {
    if (unfinished?.complete === false && nowMs >= deadlineMs) socket.destroy();
  }
}

function bufferedBytesOf({ socket, phase, releasedBytes }: Connection): number {
  if (phase === 'transfer' || socket.destroyed) return 0;
  return socket.writableLength + (phase === 'request' ? socket.bytesRead - releasedBytes : 0);
}

/** Until the total is within the limit, the user or address that has the most loses its largest connection. */
function closeLargest(open: Iterable<Connection>, maxBytes: number): void {
  let excessBytes = -maxBytes;
  for (const connection of open) excessBytes += bufferedBytesOf(connection);
  if (excessBytes <= 0) return;
  const totals = new Map<string, number>();
  // Each connection is ranked by what its owner still has when the owner's larger connections are closed.
  const ranked = [...open]
    .map((connection) => ({ connection, bytes: bufferedBytesOf(connection) }))
    .sort((a, b) => a.bytes - b.bytes)
    .map(({ connection: { socket, user }, bytes }) => {
      const owner = user === undefined ? `address ${socket.remoteAddress}` : `user ${user}`;
      const ownerBytes = (totals.get(owner) ?? 0) + bytes;
      totals.set(owner, ownerBytes);
      return { socket, bytes, ownerBytes };
    })
    .sort((a, b) => b.ownerBytes - a.ownerBytes);
  for (const { socket, bytes } of ranked) {
    if (excessBytes <= 0) return;
    socket.destroy();
    excessBytes -= bytes;
  }
}
