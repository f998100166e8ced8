import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { createServer, type TLSSocket, type Server as TlsServer } from 'node:tls';
import { acceptedConnections } from '@rfs/base/connections';
import { attributeConnection, socketOf } from '@rfs/base/http';
import { type CertificateWatcher, isIssuedBy } from '@rfs/base/tls';

const HANDSHAKE_TIMEOUT_MS = 10_000;

type Caller = { readonly user: string; readonly realUser?: string | undefined };

/** The connections whose client has presented a certificate of the cluster. */
const members = new WeakSet<object>();

/** Marks the request's connection as authenticated, so that unauthenticated clients cannot displace it. */
export function markConnectionAuthenticated(request: IncomingMessage, { user, realUser = user }: Caller): void {
  attributeConnection(request, realUser);
}

export function isOverTls(request: IncomingMessage): boolean {
  return 'encrypted' in socketOf(request);
}

export function isFromClusterMember(request: IncomingMessage): boolean {
  return members.has(socketOf(request));
}

/**
 * A TLS port that passes its decrypted connections to a plain HTTP server, so that both have the same routes and
 * limits.
 */
export class TlsTerminator {
  readonly server: TlsServer;
  private readonly unwatch: readonly (() => void)[];
  /** The connections whose handshake has not finished, by the client's address and port. */
  private readonly handshakes = new Map<string, Socket>();

  /** @param cluster if set, clients are asked for a certificate of this cluster, which is optional */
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
      acceptedConnections.addSocket(socket);
      const client = clientOf(socket);
      this.handshakes.set(client, socket);
      socket.once('close', () => this.handshakes.get(client) === socket && this.handshakes.delete(client));
    });
    this.server.on('tlsClientError', (_error, socket) => socket.destroy());
    this.server.on('secureConnection', (socket) => {
      // The server that gets the connection counts it from now on.
      acceptedConnections.remove(this.handshakes.get(clientOf(socket)) ?? socket);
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
