import {
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Socket } from 'node:net';
import { stripIpv4MappedPrefix } from '@rfs/base/address';
import { acceptedConnections } from '@rfs/base/connections';

/** Serves one call. */
type StreamHandler = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void;

/** The HTTP/2 flow-control windows, per call and per connection. */
const CALL_WINDOW_BYTES = 1 << 20;
const CONNECTION_WINDOW_BYTES = 8 << 20;
/**
 * Connections without calls are closed after this time. After an invalid frame, Node.js does not notice any more that a
 * client has gone. Clients connect again for their next call.
 */
const IDLE_MS = 600_000;

/** The HTTP/2 server that clients connect to. TLS ends before it. */
export class ProxyHttp2Server {
  private readonly server: Http2Server = createServer({ settings: { initialWindowSize: CALL_WINDOW_BYTES } });
  private readonly sessions = new Set<ServerHttp2Session>();

  constructor(handler: StreamHandler) {
    this.server.on('session', (session) => {
      this.sessions.add(session);
      session.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
      // The streams of a broken connection end too, and their calls notice that.
      session.on('error', () => undefined);
      session.on('close', () => {
        this.sessions.delete(session);
        acceptedConnections.remove(session);
      });
      let calls = 0;
      session.on('stream', (stream) => {
        calls++;
        stream.on('close', () => calls--);
      });
      session.setTimeout(IDLE_MS, () => {
        if (calls === 0) session.destroy();
      });
    });
    this.server.on('stream', (stream, headers) => {
      stream.on('error', () => undefined);
      handler(stream, headers);
    });
  }

  /** Serves a connection, which counts as anonymous until its session has authenticated. */
  accept(socket: Socket): void {
    const count = (session: ServerHttp2Session): void =>
      acceptedConnections.add(session, stripIpv4MappedPrefix(socket.remoteAddress), () => socket.destroy());
    this.server.once('session', count);
    this.server.emit('connection', socket);
    this.server.off('session', count);
  }

  close(): void {
    for (const session of this.sessions) session.destroy();
  }
}
