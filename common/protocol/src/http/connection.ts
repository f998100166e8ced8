import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { createServer, type TLSSocket, type Server as TlsServer } from 'node:tls';
import { type CertificateWatcher, isIssuedBy } from '@rfs/base/tls';

const HANDSHAKE_TIMEOUT_MS = 10_000;
/** With more unfinished handshakes the oldest is ended, so silent strangers cannot keep clients out. */
const MAX_HANDSHAKES = 4096;

/** The connections whose client has shown a certificate of the cluster. */
const members = new WeakSet<object>();

/** A socket, or a stream that stands for one. */
function socketOf({ socket }: IncomingMessage): Socket {
  return (socket as { readonly base?: Socket }).base ?? socket;
}

export function isOverTls(request: IncomingMessage): boolean {
  return 'encrypted' in socketOf(request);
}

export function isFromMember(request: IncomingMessage): boolean {
  return members.has(socketOf(request));
}

/** A TLS port that passes its connections to a server without TLS. So both kinds have the same routes and limits. */
export class TlsPort {
  readonly server: TlsServer;
  private readonly unwatch: readonly (() => void)[];
  /** The connections whose handshake has not finished, by the client's address and port. */
  private readonly handshakes = new Map<string, Socket>();

  /** @param cluster with it, clients are asked for a certificate of this cluster, but need not have one */
  constructor(
    protocol: 'http/1.1' | 'h2',
    serve: (socket: Socket) => void,
    own: CertificateWatcher,
    cluster?: CertificateWatcher,
  ) {
    const context = () => ({ ...own.options, ca: cluster?.options.ca });
    this.server = createServer({
      ...context(),
      requestCert: cluster !== undefined,
      rejectUnauthorized: false,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      noDelay: true,
      ALPNProtocols: [protocol],
    });
    this.server.on('connection', (socket: Socket) => {
      for (const [oldest, silent] of this.handshakes) {
        if (this.handshakes.size < MAX_HANDSHAKES) break;
        this.handshakes.delete(oldest);
        silent.destroy();
      }
      const client = clientOf(socket);
      this.handshakes.set(client, socket);
      socket.once('close', () => this.handshakes.get(client) === socket && this.handshakes.delete(client));
    });
    this.server.on('tlsClientError', (_error, socket) => socket.destroy());
    this.server.on('secureConnection', (socket) => {
      this.handshakes.delete(clientOf(socket));
      if (cluster !== undefined && isMember(socket, cluster)) members.add(socket);
      serve(socket);
    });
    const watchers = cluster === undefined || cluster === own ? [own] : [own, cluster];
    this.unwatch = watchers.map((watcher) => watcher.onChange(() => this.server.setSecureContext(context())));
  }

  /** Resolves when the other server has closed the connections that it got. */
  close(): Promise<void> {
    for (const unwatch of this.unwatch) unwatch();
    for (const socket of this.handshakes.values()) socket.destroy();
    return new Promise((resolve) => this.server.close(() => resolve()));
  }
}

function clientOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}

/**
 * `authorized` alone is not enough. It is also true for a resumed session without a certificate, and Node.js trusts the
 * CAs in a PKCS12 keystore too, which may have issued certificates to a whole company.
 */
function isMember(socket: TLSSocket, cluster: CertificateWatcher): boolean {
  return socket.authorized && isIssuedBy(socket.getPeerCertificate(true), String(cluster.options.ca));
}
