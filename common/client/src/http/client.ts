import { formatAddress } from '@rfs/base/address';
import { type Address, type Config, httpSchemeOf } from '@rfs/base/config';
import type { CertificateWatcher } from '@rfs/base/tls';
import { HttpsConnections } from './https.js';

export interface HttpClientOptions {
  readonly config: Config;
  readonly user: string;
  readonly certificate?: CertificateWatcher | undefined;
  /** A delegation token or a JWT. */
  readonly bearer?: string | undefined;
}

/** Sends requests to the HTTP ports of daemons. */
export class HttpClient {
  private readonly options: HttpClientOptions;
  private readonly https: HttpsConnections;

  constructor(options: HttpClientOptions, https = new HttpsConnections(options.config, options.certificate)) {
    this.options = options;
    this.https = https;
  }

  /** A client for another caller. It shares the connections of this one. */
  as(caller: Pick<HttpClientOptions, 'user' | 'bearer'>): HttpClient {
    return new HttpClient({ ...this.options, ...caller }, this.https);
  }

  urlOf(address: Address, path: string): URL {
    return new URL(`${httpSchemeOf(this.options.config)}://${formatAddress(address)}${path}`);
  }

  fetch(url: URL, init: RequestInit = {}): Promise<Response> {
    const { user, bearer } = this.options;
    const headers = new Headers(init.headers);
    if (bearer === undefined) url.searchParams.set('user.name', user);
    else headers.set('authorization', `Bearer ${bearer}`);
    const request: RequestInit = { ...init, headers, redirect: 'manual' };
    return url.protocol === 'https:' ? this.https.fetch(url, request) : fetch(url, request);
  }
}
