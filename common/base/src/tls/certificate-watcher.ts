import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { type Config, securityOptions } from '../config/index.js';
import type { Clock, Timer } from '../env/index.js';
import { StartRefused } from '../failure/index.js';
import type { Lifecycle } from '../lifecycle/index.js';
import type { Logger } from '../log/index.js';
import { findCertificateChainProblem } from './issuers.js';
import { isJks, keyInJks } from './jks.js';

/** The paths of a certificate and its key, as PEM (`cert`, `key`) or a keystore (`pfx`: PKCS12 or JKS), and of trusted CAs. */
export type TlsFiles = { readonly [Part in 'cert' | 'key' | 'pfx' | 'ca']?: string };

const POLL_MS = 2000;

/** A certificate that follows its files, so that it can be renewed without a restart. */
export class CertificateWatcher {
  readonly files: TlsFiles;
  /** The newest contents that were usable, for `tls.createServer` and `setSecureContext`. */
  options: SecureContextOptions = {};
  /** The context made from `options`, for `tls.connect`. */
  context: SecureContext;
  private readonly passphrase: string | undefined;
  private readonly keyPassphrase: string;
  private readonly listeners = new Set<() => void>();
  private contents: readonly Buffer[] = [];
  private timer: Timer | undefined;
  private lastError = '';

  /**
   * Reads the files. Throws StartRefused when one is missing, or when they do not fit together.
   * @param keyPassphrase in JKS, the key can have a password of its own
   */
  constructor(files: TlsFiles, passphrase?: string, keyPassphrase = passphrase ?? '') {
    this.keyPassphrase = keyPassphrase;
    this.files = files;
    this.passphrase = passphrase;
    try {
      this.context = this.use(Object.values(files).map((path) => readFileSync(path)));
    } catch (error) {
      throw new StartRefused(`the certificate in ${this.names} cannot be used: ${(error as Error).message}`);
    }
  }

  /** Calls `listener` after each renewal. Returns the function that unregisters it. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Polls the files every two seconds until `close`. While they are not usable, the old certificate stays. */
  start(clock: Clock, log: Pick<Logger, 'info' | 'warn'>): void {
    this.timer = clock.setTimer(POLL_MS, async () => {
      await this.reload(log);
      if (this.timer !== undefined) this.start(clock, log);
    });
  }

  close(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private async reload(log: Pick<Logger, 'info' | 'warn'>): Promise<void> {
    try {
      const contents = await Promise.all(Object.values(this.files).map((path) => readFile(path)));
      if (contents.every((bytes, i) => bytes.equals(this.contents[i] as Buffer))) return;
      this.context = this.use(contents);
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.lastError) log.warn('the new certificate cannot be used', { files: this.names, message });
      this.lastError = message;
      return;
    }
    this.lastError = '';
    log.info('loaded a new certificate', { files: this.names });
    for (const listener of this.listeners) listener();
  }

  private use(contents: readonly Buffer[]): SecureContext {
    const parts = Object.fromEntries(Object.keys(this.files).map((part, i) => [part, contents[i]]));
    const empty = contents.findIndex(({ length }) => length === 0);
    if (empty >= 0) throw new Error(`${Object.values(this.files)[empty]} is empty`);
    const usable =
      parts.pfx !== undefined && isJks(parts.pfx)
        ? keyInJks(parts.pfx, this.passphrase ?? '', this.keyPassphrase)
        : parts;
    const options = this.passphrase === undefined ? usable : { ...usable, passphrase: this.passphrase };
    const context = createSecureContext(options);
    this.options = options;
    this.contents = contents;
    return context;
  }

  private get names(): string {
    return Object.values(this.files).join(', ');
  }
}

/** The certificate of a member of the cluster, from the directory that rfs.tls.directory names. Throws StartRefused. */
export function clusterCertificate(directory: string): CertificateWatcher {
  const [ca, cert, key] = [join(directory, 'ca.crt'), join(directory, 'tls.crt'), join(directory, 'tls.key')];
  return new CertificateWatcher({ ca, cert, key });
}

/**
 * Like `clusterCertificate`, for a process that is about to present the certificate. A server rejects a bad certificate
 * without giving a reason, so only its owner can diagnose it. Throws StartRefused if it has expired at `nowMs` or was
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
