import { clientOptions, KMS_URI_PATTERN } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { hasSubcode, refusalError } from '@rfs/protocol/exceptions';
import { CipherSuiteProto, CryptoProtocolVersionProto, type FileEncryptionInfoProto } from '@rfs/protocol/messages';
import { describeFetchError, parseRemoteException } from '../http/index.js';
import { type FileEncryptionKey, OPENSSL_CIPHERS } from './cipher.js';
import { type Edek, edekFromJson, edekToJson } from './json.js';
import { type KmsCaller, type KmsFetch, kmsLogin } from './login.js';

export interface KmsClientOptions extends KmsCaller {
  readonly clock: Clock;
}

export interface KmsKeySpec {
  readonly name: string;
  readonly cipher: string;
  /** In bits. */
  readonly length: number;
  readonly description?: string | undefined;
  readonly attributes?: Readonly<Record<string, string>> | undefined;
}

export interface KeyMetadata extends KmsKeySpec {
  /** In ms since 1970. */
  readonly created: number;
  /** The number of versions. */
  readonly versions: number;
}

type Method = 'GET' | 'POST' | 'DELETE';

const SUITE_NAMES: ReadonlyMap<CipherSuiteProto, string> = new Map([
  [CipherSuiteProto.AES_CTR_NOPADDING, 'AES/CTR/NoPadding'],
  [CipherSuiteProto.SM4_CTR_NOPADDING, 'SM4/CTR/NoPadding'],
]);

/** The statuses that proxies return for a host that is down. */
const UNAVAILABLE = [502, 503, 504];
/** After these socket errors, the KMS has not received the request. */
const CONNECT_ERRORS = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'ETIMEOUT', 'EHOSTUNREACH', 'ENETUNREACH'];
/** The KMS has closed the connection without a response, for example after a slow TLS handshake. */
const CLOSED_ERRORS = ['ECONNRESET'];

/** The status 500, for example of a host that has lost its key store. Another host may still work. */
class HostFailure extends FailureError {}

/**
 * A client of Hadoop's KMS (KMSClientProvider). It uses one host until that host stops responding or fails, and then tries the
 * others in turn. All methods throw a FailureError with the KMS's exception, or with a ConnectException if no host
 * responds.
 */
export class KmsClient {
  readonly uri: string;
  /** The base address of each host, with a slash at its end. */
  readonly urls: readonly string[];
  private readonly options: KmsClientOptions;
  private readonly fetch: KmsFetch;
  private readonly running = new Set<AbortController>();
  private current = 0;
  private isClosed = false;

  constructor(options: KmsClientOptions) {
    const [, scheme, hosts = '', port, path = ''] = KMS_URI_PATTERN.exec(options.uri) ?? [];
    const base = `${port === undefined ? '' : `:${port}`}${path.replace(/\/$/, '')}/v1/`;
    this.urls = hosts.split(';').map((host) => `${scheme?.toLowerCase()}://${host}${base}`);
    if (scheme === undefined || !this.urls.every((url) => URL.canParse(url))) {
      const text = `The key provider ${options.uri} is not the address of a KMS, such as kms://https@host:9600/kms`;
      throw refusalError('IOException', text);
    }
    this.uri = options.uri;
    this.options = options;
    this.fetch = kmsLogin(options);
  }

  async keyNames(): Promise<string[]> {
    const names = await this.call('GET', 'keys/names');
    if (!Array.isArray(names)) throw this.malformed('a list of names');
    return names.map(String);
  }

  /** Undefined when there is no such key. */
  async metadata(name: string): Promise<KeyMetadata | undefined> {
    const found = Object(await this.call('GET', `${keyPath(name)}/_metadata`));
    if (Object.keys(found).length === 0) return undefined;
    if (typeof found.cipher !== 'string') throw this.malformed('the metadata of a key');
    return { ...found, description: found.description ?? undefined };
  }

  async createKey(key: KmsKeySpec): Promise<void> {
    await this.call('POST', 'keys', key, false);
  }

  /** Makes a new version of the key, and returns its name. */
  async rollKey(name: string): Promise<string> {
    const { versionName } = Object(await this.call('POST', keyPath(name), {}, false));
    // A host that is down loses its cache anyway.
    await this.invalidateCache(name, true);
    return String(versionName);
  }

  async deleteKey(name: string): Promise<void> {
    await this.call('DELETE', keyPath(name), undefined, false);
    await this.invalidateCache(name, true);
  }

  /** Requests every host to invalidate its cache entries for the key. */
  async invalidateCache(name: string, skipsSilentHosts = false): Promise<void> {
    const path = `${keyPath(name)}/_invalidatecache`;
    await Promise.all(
      this.urls.map((url) =>
        this.request(url, 'POST', path, undefined, true).catch((error: unknown) => {
          if (!skipsSilentHosts || !isSilence(error)) throw error;
        }),
      ),
    );
  }

  /** `count` new EDEKs, encrypted with the newest version of the key. */
  async generate(name: string, count: number): Promise<Edek[]> {
    return this.edeksIn(name, await this.call('GET', `${keyPath(name)}/_eek?eek_op=generate&num_keys=${count}`), count);
  }

  /** Re-encrypts the data keys of `edeks` with the newest version of the key, preserving their order. */
  async reencrypt(name: string, edeks: readonly Edek[]): Promise<Edek[]> {
    const body = edeks.map((edek) => edekToJson(name, edek));
    const fresh = this.edeksIn(name, await this.call('POST', `${keyPath(name)}/_reencryptbatch`, body), edeks.length);
    if (fresh.some(({ iv }, at) => Buffer.compare(iv, edeks[at]!.iv) !== 0)) throw this.malformed('the same keys');
    return fresh;
  }

  /** The key of a file, if the KMS allows this user to have it. */
  async decrypt(info: FileEncryptionInfoProto): Promise<FileEncryptionKey> {
    const { keyName: name, ezKeyVersionName, iv } = info;
    const algorithm = OPENSSL_CIPHERS.get(SUITE_NAMES.get(info.suite) ?? '')?.(8 * info.key.length);
    if (algorithm === undefined || info.cryptoProtocolVersion !== CryptoProtocolVersionProto.ENCRYPTION_ZONES) {
      throw refusalError('IOException', `The cipher of the key ${name} is not known to this client`);
    }
    const body = { name, iv: Buffer.from(iv).toString('base64'), material: Buffer.from(info.key).toString('base64') };
    const path = `keyversion/${encodeURIComponent(ezKeyVersionName)}/_eek?eek_op=decrypt`;
    const { material } = Object(await this.call('POST', path, body));
    const key = Buffer.from(typeof material === 'string' ? material : '', 'base64');
    if (key.length !== info.key.length) throw this.malformed('a decrypted key');
    return { algorithm, key, iv: Uint8Array.from(iv) };
  }

  /** Aborts all running calls. */
  close(): void {
    this.isClosed = true;
    for (const call of this.running) call.abort(new Error('the client is closed'));
  }

  private edeksIn(name: string, json: unknown, count: number): Edek[] {
    const edeks = Array.isArray(json) ? json.flatMap((each) => edekFromJson(name, each) ?? []) : [];
    if (edeks.length !== count) throw this.malformed(`${count} encrypted keys of ${name}`);
    return edeks;
  }

  private malformed(expected: string): FailureError {
    return refusalError('IOException', `The KMS ${this.uri} did not respond with ${expected}`);
  }

  /** @param isIdempotent if false, no other host is tried once a host may have received the call */
  private async call(method: Method, path: string, body?: unknown, isIdempotent = true): Promise<unknown> {
    const reasons: string[] = [];
    let hostFailure: HostFailure | undefined;
    const first = this.current;
    for (let tried = 0; tried < this.urls.length && !this.isClosed; tried++) {
      const host = (first + tried) % this.urls.length;
      try {
        const response = await this.request(this.urls[host]!, method, path, body, isIdempotent);
        this.current = host;
        return response;
      } catch (error) {
        if (error instanceof HostFailure && isIdempotent) {
          hostFailure = error;
          continue;
        }
        if (!isSilence(error)) throw error;
        reasons.push(error.failure.message);
        if (!isIdempotent && !hasSubcode(error.failure, 'NOT_SENT')) break;
      }
    }
    throw hostFailure ?? refusalError('ConnectException', reasons.join('; ') || 'the client of the KMS is closed');
  }

  /** @param mayRepeat if true, the request is retried once when the host closes the connection */
  private async request(
    base: string,
    method: Method,
    path: string,
    body: unknown,
    mayRepeat: boolean,
  ): Promise<unknown> {
    const { config, clock } = this.options;
    const url = new URL(path, base);
    const call = new AbortController();
    const timeoutMs = config.get(clientOptions.kmsTimeoutMs);
    const timer = clock.setTimer(timeoutMs, () => call.abort(new Error(`it took longer than ${timeoutMs} ms`)));
    this.running.add(call);
    let status: number;
    let text: string;
    try {
      const content =
        body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
      const response = await this.fetch(url, { method, ...content, signal: call.signal });
      status = response.status;
      text = await response.text();
    } catch (error) {
      if (error instanceof FailureError || !(error instanceof Error)) throw error;
      const code = (error.cause as NodeJS.ErrnoException | undefined)?.code ?? '';
      if (mayRepeat && CLOSED_ERRORS.includes(code) && !this.isClosed)
        return this.request(base, method, path, body, false);
      const message = `no response from the KMS at ${url.host}: ${describeFetchError(error)}`;
      throw refusalError('ConnectException', message, CONNECT_ERRORS.includes(code) ? 'NOT_SENT' : undefined);
    } finally {
      timer.cancel();
      this.running.delete(call);
    }
    const summary = `the KMS at ${url.host} responded with ${status}`;
    if (UNAVAILABLE.includes(status)) throw refusalError('ConnectException', summary);
    const advice =
      status === 401 ? ': authentication is required. Use kinit, or a token file from "rfs token create"' : '';
    if (status === 500) throw new HostFailure(parseRemoteException(text, summary));
    if (status >= 300) throw new FailureError(parseRemoteException(text, summary + advice));
    try {
      return text === '' ? undefined : JSON.parse(text);
    } catch {
      // The parser's message would quote the text, which may be a key.
      throw this.malformed('JSON');
    }
  }
}

/** Rejects "." and "..", which a URL would treat as path segments. */
function keyPath(name: string): string {
  if (/^\.{0,2}$/.test(name)) throw refusalError('IllegalArgumentException', `"${name}" is not the name of a key`);
  return `key/${encodeURIComponent(name)}`;
}

function isSilence(error: unknown): error is FailureError {
  return error instanceof FailureError && error.failure.code === 'ConnectException';
}
