import {
  createServer,
  type Http2Server,
  type Http2Session,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Socket } from 'node:net';
import { stripIpv4MappedPrefix } from '@rfs/base/address';
import { acceptedConnections, FairConnectionLimit } from '@rfs/base/connections';
import type { Clock, Timer } from '@rfs/base/env';

/** Serves one call from `address`. */
type StreamHandler = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, address: string) => void;

/** The HTTP/2 flow-control windows, per call and per connection. They apply after the connection's first login. */
const CALL_WINDOW_BYTES = 1 << 20;
const CONNECTION_WINDOW_BYTES = 8 << 20;
/**
 * Connections without calls are closed after this time. After an invalid frame, Node.js does not notice any more that a
 * client has gone. Clients connect again for their next call.
 */
const IDLE_MS = 600_000;
/** A connection is closed if none of its calls has authenticated within this time. */
const LOGIN_DEADLINE_MS = 30_000;
/** The limit on open calls of all connections, before and again after their login. It includes refused calls. */
const MAX_CALLS = 2048;

/** The HTTP/2 server that clients connect to. TLS ends before it. */
export class ProxyHttp2Server {
  private readonly server: Http2Server = createServer();
  private readonly clock: Clock;
  private readonly handler: StreamHandler;
  /** The open connections, each with its login deadline until it has authenticated. */
  private readonly sessions = new Map<Http2Session, Timer | undefined>();
  private readonly anonymousCalls = new FairConnectionLimit(MAX_CALLS, 'oldest');
  private readonly userCalls = new FairConnectionLimit(MAX_CALLS, 'newest');

  constructor(handler: StreamHandler, clock: Clock) {
    this.handler = handler;
    this.clock = clock;
  }

  /** Serves a connection, which counts as anonymous until {@link logIn}. */
  accept(socket: Socket): void {
    const serve = (session: ServerHttp2Session): void => this.serve(session, socket);
    this.server.once('session', serve);
    this.server.emit('connection', socket);
    this.server.off('session', serve);
  }

  /** Counts a call and its connection for a user. Returns false if a limit has ended the call. */
  logIn(stream: ServerHttp2Stream, user: string): boolean {
    const session = stream.session as Http2Session;
    const deadline = this.sessions.get(session);
    if (deadline !== undefined) {
      deadline.cancel();
      this.sessions.set(session, undefined);
      session.settings({ initialWindowSize: CALL_WINDOW_BYTES });
      session.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
      acceptedConnections.logIn(session, user);
    }
    const close = this.anonymousCalls.remove(stream);
    if (close !== undefined) this.userCalls.add(stream, user, close);
    return !stream.destroyed;
  }

  close(): void {
    for (const session of this.sessions.keys()) session.destroy();
  }

  private serve(session: ServerHttp2Session, socket: Socket): void {
    const address = stripIpv4MappedPrefix(socket.remoteAddress);
    const deadline = this.clock.setTimer(LOGIN_DEADLINE_MS, () => socket.destroy());
    this.sessions.set(session, deadline);
    // The streams of a broken connection end too, and their calls notice that.
    session.on('error', () => undefined);
    session.on('close', () => {
      deadline.cancel();
      this.sessions.delete(session);
      acceptedConnections.remove(session);
    });
    let calls = 0;
    session.on('stream', (stream, headers) => {
      calls++;
      stream.on('error', () => undefined);
      stream.on('close', () => {
        calls--;
        this.anonymousCalls.remove(stream);
        this.userCalls.remove(stream);
      });
      this.anonymousCalls.add(stream, address, () => stream.destroy());
      this.handler(stream, headers, address);
    });
    session.setTimeout(IDLE_MS, () => {
      if (calls === 0) session.destroy();
    });
    acceptedConnections.add(session, address, () => socket.destroy());
  }
}
