import type { Address } from '@rfs/base/config';
import { type Clock, pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { SpanKind, type Tracer } from '@rfs/base/tracing';
import { fetchErrorToRefusal, type HttpClient, parseRemoteException } from '@rfs/client/http';
import type { ClientSettings } from '@rfs/client/settings';
import { causesFailover, refusalError } from '@rfs/protocol/exceptions';

export type HttpMethod = 'GET' | 'PUT' | 'POST' | 'DELETE';

/** The parameters of an operation. Those that are undefined are not sent, and lists are sent as several parameters. */
export type WebHdfsParameters = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

export interface WebHdfsTransportOptions {
  /** The namenodes of one file system. */
  readonly namenodes: readonly Address[];
  readonly client: HttpClient;
  readonly settings: ClientSettings;
  readonly clock: Clock;
  /** Undefined when traces are off. */
  readonly tracer?: Tracer | undefined;
}

/**
 * The requests of a WebHDFS client. They throw a FailureError with HDFS's exception when the server refuses them. If
 * there are several namenodes, another one is tried when one does not respond or is not active.
 */
export class WebHdfsTransport {
  private readonly options: WebHdfsTransportOptions;
  /** The index of the namenode that responded last. */
  private current = 0;

  constructor(options: WebHdfsTransportOptions) {
    this.options = options;
  }

  /** Returns the JSON of an operation; undefined when the response is empty. */
  async json<T>(method: HttpMethod, op: string, path: string, parameters: WebHdfsParameters = {}): Promise<T> {
    const response = await this.requestNamenode(method, op, path, parameters);
    const text = await response.text();
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /**
   * The address at which the bytes of a file are read or written. This is usually a datanode. A proxy such as HttpFS may
   * serve the bytes itself.
   */
  async dataUrl(method: HttpMethod, op: string, path: string, parameters: WebHdfsParameters = {}): Promise<URL> {
    const response = await this.requestNamenode(method, op, path, parameters);
    await response.body?.cancel();
    return new URL(response.headers.get('location') ?? response.url);
  }

  /**
   * Runs `read` against a datanode. An unresponsive datanode is excluded and the namenode selects another, because it
   * may not know yet that the datanode is dead (WebHdfsFileSystem.AbstractRunner.connect).
   */
  async fromDatanode<T>(op: string, path: string, read: (url: URL) => Promise<T>): Promise<T> {
    const silent = new Map<string, FailureError>();
    for (;;) {
      const url = await this.dataUrl('GET', op, path, { excludedatanodes: [...silent.keys()].join() || undefined });
      if (silent.has(url.host)) throw silent.get(url.host);
      try {
        return await read(url);
      } catch (error) {
        if (!(error instanceof FailureError) || error.failure.code !== 'ConnectException') throw error;
        silent.set(url.host, error);
      }
    }
  }

  /** Sends a request to the address from `dataUrl`. */
  fetchData(method: HttpMethod, url: URL, more: RequestInit = {}): Promise<Response> {
    return checked(url, this.options.client.fetchWithoutLogin(url, { method, ...more }));
  }

  private async requestNamenode(
    method: HttpMethod,
    op: string,
    path: string,
    parameters: WebHdfsParameters,
  ): Promise<Response> {
    const { namenodes, settings, clock } = this.options;
    const attempts = namenodes.length === 1 ? 1 : settings.failoverAttempts;
    for (let attempt = 1; ; attempt++) {
      const tried = this.current;
      const url = this.urlOf(namenodes[tried] as Address, op, path, parameters);
      try {
        return await this.requestTraced(method, op, url);
      } catch (error) {
        if (attempt >= attempts || !(error instanceof FailureError)) throw error;
        const { code } = error.failure;
        if (code !== 'ConnectException' && !causesFailover(code)) throw error;
        // Requests that fail together must move on by one namenode, not by one each.
        if (this.current === tried) this.current = (tried + 1) % namenodes.length;
        const isNewRound = attempt % namenodes.length === 0;
        if (isNewRound) await pause(clock, settings.failoverSleepBaseMs);
      }
    }
  }

  /**
   * Sends a request with the span for which it is made. For a request to a datanode, the redirect of the namenode names
   * the span.
   */
  private requestTraced(method: HttpMethod, op: string, url: URL): Promise<Response> {
    const send = (more: RequestInit = {}) => checked(url, this.options.client.fetch(url, { method, ...more }));
    const span = this.options.tracer?.active?.child(`${method} ${op}`, SpanKind.CLIENT);
    if (span === undefined) return send();
    return span.cover(() => send({ headers: { traceparent: span.traceParent } }));
  }

  private urlOf(namenode: Address, op: string, path: string, parameters: WebHdfsParameters): URL {
    const url = this.options.client.urlOf(namenode, `/webhdfs/v1${path.split('/').map(encodeURIComponent).join('/')}`);
    url.searchParams.set('op', op);
    for (const [name, value] of Object.entries(parameters)) {
      for (const each of Array.isArray(value) ? value : [value]) {
        if (each !== undefined) url.searchParams.append(name, String(each));
      }
    }
    return url;
  }
}

/** The response to a request. Throws a FailureError when it is refused or gets no response. */
async function checked(url: URL, pendingResponse: Promise<Response>): Promise<Response> {
  let response: Response;
  try {
    response = await pendingResponse;
  } catch (error) {
    throw new FailureError(fetchErrorToRefusal(error, url.host));
  }
  if (response.status < 400) return response;
  const refusal = parseRemoteException(await response.text(), `${url.host} responded with status ${response.status}`);
  if (response.status !== 401) throw new FailureError(refusal);
  // Apache's client also treats this as a refusal (WebHdfsFileSystem.validateResponse).
  const text = refusal.code === 'AuthenticationException' ? refusal.message : response.statusText;
  throw refusalError('AccessControlException', text);
}
