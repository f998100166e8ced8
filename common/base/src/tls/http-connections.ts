import { readFile } from 'node:fs/promises';
import type { Agent, IncomingMessage } from 'node:http';
import { pipeline, Readable } from 'node:stream';
import { checkServerIdentity, createSecureContext, rootCertificates } from 'node:tls';
import { type Config, ConfigError, httpsOptions } from '../config/index.js';
import { httpRequest, httpsAgent } from '../network/index.js';
import type { CertificateWatcher } from './certificate-watcher.js';
import { isIssuedBy } from './issuers.js';
import { passwordOf } from './passwords.js';
import { ReplaceableFiles } from './replaceable-files.js';
import { prepareTrustStore, trustAnchors, trustedCertificatesOf } from './trust-store.js';

const NO_BODY = [204, 205, 304];

/**
 * HTTP and HTTPS with the connection layer, the configured CAs and a client certificate, which `fetch` cannot be given.
 * A request uses the newest usable contents of their files.
 */
export class HttpConnections {
  private readonly config: Config;
  private readonly cluster: CertificateWatcher | undefined;
  private trustStore: ReplaceableFiles<string[]> | undefined;
  private current: { readonly agent: Agent; readonly own: unknown; readonly trusted: unknown } | undefined;

  /**
   * @param cluster the certificate for servers that request one. Members of its cluster are trusted under any host name
   */
  constructor(config: Config, cluster?: CertificateWatcher) {
    this.config = config;
    this.cluster = cluster;
  }

  /** Like `fetch`, with a TypeError when there is no response. It follows no redirect. */
  async fetch(url: URL, init: RequestInit): Promise<Response> {
    const { method = 'GET', body, signal } = init;
    const headers = Object.fromEntries(new Headers(init.headers));
    const agent = url.protocol === 'https:' ? await this.secureAgent() : undefined;
    const sent = httpRequest(url, { method, headers, agent, ...(signal && { signal }) });
    const response = new Promise<IncomingMessage>((resolve, reject) => {
      sent.once('response', resolve).on('error', (cause: NodeJS.ErrnoException) => {
        if (/SELF_SIGNED|UNABLE_TO_/.test(cause.code ?? '')) cause.message += `; name its CA in ${TRUSTSTORE.key}`;
        const problem = this.trustStore?.problem ?? this.cluster?.problem;
        if (problem !== undefined) cause.message += `; a replaced certificate file cannot be used: ${problem}`;
        reject(signal?.aborted ? signal.reason : new TypeError('fetch failed', { cause }));
      });
    });
    if (body === undefined || body === null || typeof body === 'string') sent.end(body ?? undefined);
    // An error of the body ends the request, which reports it.
    else pipeline(Readable.from(body as AsyncIterable<Uint8Array>), sent, () => undefined);
    return responseOf(await response, url, method);
  }

  private async secureAgent(): Promise<Agent> {
    await prepareConfiguredTrustStore(this.config);
    const own = this.cluster?.options;
    this.trustStore?.reloadSync();
    this.trustStore ??= openTrustStore(this.config);
    const trusted = this.trustStore?.value;
    const { current } = this;
    if (current !== undefined && current.own === own && current.trusted === trusted) return current.agent;
    const more = [...(own === undefined ? [] : [String(own.ca)]), ...(trusted ?? [])];
    const agent = httpsAgent({
      secureContext: createSecureContext(
        more.length === 0 ? {} : { ...own, ...trustAnchors([...more, ...rootCertificates]) },
      ),
      checkServerIdentity: (host, peer) =>
        own !== undefined && isIssuedBy(peer, String(own.ca)) ? undefined : checkServerIdentity(host, peer),
    });
    this.current = { agent, own, trusted };
    return agent;
  }
}

const TRUSTSTORE = httpsOptions.truststore;

/** The password of ssl.client.truststore.location. Throws ConfigError. */
export function trustStorePassword(config: Config): string | undefined {
  return passwordOf(config, httpsOptions.truststorePassword, httpsOptions.sslClientProviders);
}

async function prepareConfiguredTrustStore(config: Config): Promise<void> {
  const path = config.get(TRUSTSTORE);
  // The caller reads the file again, and reports an error.
  const file = path === undefined ? undefined : await readFile(path).catch(() => undefined);
  if (file !== undefined) await prepareTrustStore(file, trustStorePassword(config));
}

/** Throws ConfigError if the configured trust store cannot be used. It may block for tenths of a second. */
export function checkTrustStore(config: Config): void {
  openTrustStore(config);
}

function openTrustStore(config: Config): ReplaceableFiles<string[]> | undefined {
  const path = config.get(TRUSTSTORE);
  if (path === undefined) return undefined;
  const password = trustStorePassword(config);
  try {
    return new ReplaceableFiles([path], ([file]) => trustedCertificatesOf(file as Buffer, password));
  } catch (error) {
    throw ConfigError.ofSource(`${path} (${TRUSTSTORE.key})`, (error as Error).message);
  }
}

function responseOf(message: IncomingMessage, url: URL, method: string): Response {
  const { statusCode: status = 0, statusMessage: statusText = '', headersDistinct } = message;
  const headers = Object.entries(headersDistinct).flatMap(([name, values = []]) =>
    values.map((each): [string, string] => [name, each]),
  );
  const isEmpty = method === 'HEAD' || NO_BODY.includes(status) || message.headers['content-length'] === '0';
  if (isEmpty) message.resume();
  const response = new Response(isEmpty ? null : piecesOf(message), { status, statusText, headers });
  return Object.defineProperty(response, 'url', { value: url.href });
}

function piecesOf(message: IncomingMessage): ReadableStream<Uint8Array> {
  const pieces: AsyncIterator<Uint8Array> = message[Symbol.asyncIterator]();
  return new ReadableStream({
    pull: async (stream) => {
      const { done, value } = await pieces.next().catch((cause) => {
        throw new TypeError('terminated', { cause });
      });
      if (done) stream.close();
      else stream.enqueue(value);
    },
    cancel: () => void message.destroy(),
  });
}
