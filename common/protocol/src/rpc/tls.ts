import type { Socket } from 'node:net';
import tls from 'node:tls';
import type { CertificateWatcher } from '@rfs/base/tls';

/** TLS below Hadoop RPC. Only members of the cluster can finish its handshake, on either side. */
export interface RpcTlsOptions {
  /** True when a server refuses clients without TLS. */
  readonly isRequired: boolean;
  /** Makes the server's side. It does not listen: it gets connections by `emit('connection')`. */
  createServer(): tls.Server;
  connectOptions(): tls.ConnectionOptions;
  /** What the operator should check after a handshake has failed. */
  readonly advice: string;
}

const minVersion = 'TLSv1.3';
/** Host names are not verified: all members are equally trusted, and many are addressed by IP address. */
const checkServerIdentity = (): undefined => undefined;

/** Mutual TLS with certificates of the cluster's own CA. */
export function mutualTlsOptions(certificate: CertificateWatcher): RpcTlsOptions {
  return {
    isRequired: false,
    get advice() {
      const { files, problem } = certificate;
      const unusable = problem === undefined ? '' : `. The replaced files in that directory cannot be used: ${problem}`;
      return `Both sides need a valid certificate of the CA in ${files.ca}${unusable}`;
    },
    createServer: () => {
      const options = (): tls.TlsOptions => ({ ...certificate.options, minVersion });
      const server = tls.createServer({ ...options(), requestCert: true, rejectUnauthorized: true });
      return server.once(
        'close',
        certificate.onChange(() => server.setSecureContext(options())),
      );
    },
    connectOptions: () => ({ secureContext: certificate.context, rejectUnauthorized: true, checkServerIdentity }),
  };
}

/** TLS with a pre-shared key (RFC 8446, 2.2). It has no certificate that could expire and stop the cluster. */
export function preSharedKeyTls(psk: Uint8Array): RpcTlsOptions {
  // No CA is trusted, so a server cannot offer a certificate in place of the key.
  const secureContext = tls.createSecureContext({ ca: [], minVersion });
  const pskCallback = () => ({ psk, identity: 'rfs member' });
  return {
    isRequired: true,
    advice: 'Both sides need the same cluster secret',
    createServer: () => tls.createServer({ minVersion, pskCallback: () => psk }),
    connectOptions: () => ({ secureContext, pskCallback, rejectUnauthorized: true, checkServerIdentity }),
  };
}

/** The peer responds, but the TLS handshake fails. */
export class TlsHandshakeError extends Error {}

/** Replaces an error of OpenSSL with its cause and the next step. Other errors stay as they are. */
export function explainTlsError(error: NodeJS.ErrnoException, { advice }: RpcTlsOptions): Error {
  if (error.code === 'ERR_SSL_WRONG_VERSION_NUMBER') {
    return new TlsHandshakeError(
      'the server does not speak TLS. Give it the same security settings as the other members',
    );
  }
  if (!/^ERR_SSL_|CERT|SIGNATURE/.test(error.code ?? '')) return error;
  const { reason = error.message } = error as { reason?: string };
  return new TlsHandshakeError(`TLS has failed (${reason}). ${advice}`);
}

/** The first byte of a TLS connection (ContentType.handshake). Hadoop RPC begins with "h". */
export const TLS_HANDSHAKE_BYTE = 0x16;

/** Lets one port accept connections with and without TLS. */
export class TlsAcceptor {
  private readonly server: tls.Server;
  private readonly isRequired: boolean;
  private readonly handshaking = new Map<string, (secured: Socket) => void>();

  constructor(settings: RpcTlsOptions) {
    this.isRequired = settings.isRequired;
    this.server = settings.createServer();
    this.server.on('secureConnection', (secured) => this.handshaking.get(endsOf(secured))?.(secured));
    this.server.on('tlsClientError', (_error, failed) => failed.destroy());
  }

  /** Calls `done` with the socket to use from now on. If the handshake fails, `accepted` is closed instead. */
  accept(accepted: Socket, done: (socket: Socket) => void): void {
    const ends = endsOf(accepted);
    accepted.once('readable', () => {
      const first = accepted.read() as Buffer | null;
      if (first === null || (this.isRequired && first[0] !== TLS_HANDSHAKE_BYTE)) {
        accepted.destroy();
        return;
      }
      accepted.unshift(first);
      if (first[0] !== TLS_HANDSHAKE_BYTE) {
        done(accepted);
        return;
      }
      this.handshaking.set(ends, done);
      accepted.once('close', () => this.handshaking.delete(ends));
      this.server.emit('connection', accepted);
    });
  }

  close(): void {
    this.server.close();
  }
}

function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
