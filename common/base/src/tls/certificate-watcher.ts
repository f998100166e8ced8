import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { createSecureContext, type SecureContext, type SecureContextOptions, TLSSocket } from 'node:tls';
import { type Config, securityOptions } from '../config/index.js';
import { explainFileError } from '../disk/index.js';
import { type Clock, PeriodicTask } from '../env/index.js';
import { StartRefused } from '../failure/index.js';
import type { Lifecycle } from '../lifecycle/index.js';
import type { Logger } from '../log/index.js';
import { systemClock } from '../system/index.js';
import { chainExpiryMs, findCertificateChainProblem } from './issuers.js';
import { isJks, keyInJks } from './jks.js';
import { ReplaceableFiles } from './replaceable-files.js';
import { loadTrustedCertificates } from './trust-store.js';

/** The paths of a certificate and its key, as PEM (`cert`, `key`) or a keystore (`pfx`: PKCS12 or JKS), and of trusted CAs. */
export type TlsFiles = { readonly [Part in 'cert' | 'key' | 'pfx' | 'ca']?: string };

const POLL_MS = 2000;

interface LoadedCertificate {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
  /** As PEM. */
  readonly chain: string;
  expiryMs: number;
}

/**
 * A certificate that follows its files, so that it can be renewed without a restart. It reads them at each use, unless
 * `start` polls them. While they are damaged, expired, not valid yet or from different CAs, the old certificate stays.
 */
export class CertificateWatcher {
  readonly files: TlsFiles;
  private readonly loaded: ReplaceableFiles<LoadedCertificate>;
  private readonly listeners = new Set<() => void>();
  private polling: PeriodicTask | undefined;

  /**
   * Reads the files. Throws StartRefused when one is missing, or when they do not fit together.
   * @param keyPassphrase in JKS, the key can have a password of its own
   */
  constructor(files: TlsFiles, clock: Clock, passphrase?: string, keyPassphrase = passphrase ?? '') {
    this.files = files;
    try {
      this.loaded = new ReplaceableFiles(
        Object.values(files),
        (contents) => loadCertificate(files, contents, passphrase, keyPassphrase),
        ({ chain, options }) => {
          const problem = findCertificateChainProblem(chain, options.ca?.toString(), clock.nowMs());
          return problem && `${files.cert ?? files.pfx} ${problem}`;
        },
      );
    } catch (error) {
      const reason = explainFileError(error as Error).replace(
        'mac verify failure',
        'the password is wrong, or the file is damaged',
      );
      throw new StartRefused(`the certificate in ${this.names} cannot be used: ${reason}`);
    }
  }

  /** The newest contents that were usable, for `tls.createServer` and `setSecureContext`. */
  get options(): SecureContextOptions {
    return this.current().options;
  }

  /** The context made from `options`, for `tls.connect`. */
  get context(): SecureContext {
    return this.current().context;
  }

  /** When the certificate or one of its issuers expires, in ms since 1970. See `loadIssuers` for PKCS12. */
  get expiryMs(): number {
    return this.current().expiryMs;
  }

  /** Makes `expiryMs` include the issuers in a PKCS12 keystore, which Node.js does not reveal. Rejects if they cannot be read. */
  async loadIssuers(): Promise<void> {
    const loaded = this.current();
    const { pfx, passphrase } = loaded.options;
    if (Buffer.isBuffer(pfx))
      loaded.expiryMs = chainExpiryMs((await loadTrustedCertificates(pfx, passphrase)).join(''), '');
  }

  /** Why the files were not usable when they were last read; undefined if they were. */
  get problem(): string | undefined {
    return this.loaded.problem;
  }

  /** Calls `listener` after each renewal that `start` finds. Returns the function that unregisters it. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Polls the files every two seconds until `close`. A server needs this, because it must load them before a client connects. */
  start(clock: Clock, log: Pick<Logger, 'info' | 'warn'>): void {
    this.polling = new PeriodicTask(clock, POLL_MS, () => this.reload(log)).start();
  }

  close(): void {
    this.polling?.stop();
  }

  private current(): LoadedCertificate {
    if (!this.polling?.isStarted) this.loaded.reloadSync();
    return this.loaded.value;
  }

  private async reload(log: Pick<Logger, 'info' | 'warn'>): Promise<void> {
    const { loaded } = this;
    const { value, problem } = loaded;
    await loaded.reload();
    if (loaded.problem !== undefined && loaded.problem !== problem) {
      log.warn('the new certificate cannot be used', { files: this.names, message: loaded.problem });
    }
    if (loaded.value === value) return;
    log.info('loaded a new certificate', { files: this.names });
    for (const listener of this.listeners) listener();
  }

  /** The paths of the files, for messages. */
  get names(): string {
    return [...new Set(Object.values(this.files))].join(', ');
  }
}

function loadCertificate(
  files: TlsFiles,
  contents: readonly Buffer[],
  passphrase: string | undefined,
  keyPassphrase: string,
): LoadedCertificate {
  const parts = Object.fromEntries(Object.keys(files).map((part, i) => [part, contents[i]]));
  const empty = contents.findIndex(({ length }) => length === 0);
  if (empty >= 0) throw new Error(`${Object.values(files)[empty]} is empty`);
  const usable =
    parts.pfx !== undefined && isJks(parts.pfx) ? keyInJks(parts.pfx, passphrase ?? '', keyPassphrase) : parts;
  const options: SecureContextOptions = passphrase === undefined ? usable : { ...usable, passphrase };
  const context = createSecureContext(options);
  const chain = String(options.cert ?? certificateIn(context));
  return { options, context, chain, expiryMs: chainExpiryMs(chain, String(options.ca ?? '')) };
}

/** The certificate of a context, as PEM. Node.js reveals it only through a socket. */
function certificateIn(secureContext: SecureContext): string {
  const socket = new TLSSocket(new PassThrough(), { secureContext });
  const certificate = String(socket.getX509Certificate());
  socket.destroy();
  return certificate;
}

/** The certificate of a member of the cluster, from the directory that rfs.tls.directory names. Throws StartRefused. */
export function clusterCertificate(directory: string, clock: Clock = systemClock): CertificateWatcher {
  const [ca, cert, key] = [join(directory, 'ca.crt'), join(directory, 'tls.crt'), join(directory, 'tls.key')];
  return new CertificateWatcher({ ca, cert, key }, clock);
}

/**
 * Like `clusterCertificate`, for a process that is about to present the certificate. A server rejects a bad certificate
 * without giving a reason, so only its owner can diagnose it. Throws StartRefused if it is not valid at `nowMs` or was
 * not issued by the CA in ca.crt.
 */
export function requireValidClusterCertificate(directory: string, nowMs: number): CertificateWatcher {
  const certificate = clusterCertificate(directory);
  const fault = findCertificateChainProblem(String(certificate.options.cert), String(certificate.options.ca), nowMs);
  if (fault !== undefined) {
    const next = 'Run "rfs cert" again on the machine that has the CA, and copy all three files here';
    throw new StartRefused(`${certificate.files.cert} ${fault}. ${next}`);
  }
  return certificate;
}

/** The certificate of a daemon, which is watched until it stops; undefined when it has none. Throws StartRefused. */
export function watchClusterCertificate(
  config: Config,
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
  lifecycle: Lifecycle,
): CertificateWatcher | undefined {
  const directory = config.get(securityOptions.tlsDirectory);
  if (directory === undefined) return undefined;
  const certificate = requireValidClusterCertificate(directory, clock.nowMs());
  certificate.start(clock, log);
  lifecycle.add('certificate', () => certificate.close());
  return certificate;
}
