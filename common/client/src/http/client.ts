import { formatAddress } from '@rfs/base/address';
import { type Address, type Config, httpSchemeOf } from '@rfs/base/config';
import { type Failure, type FailureError, isFailure } from '@rfs/base/failure';
import { HttpConnections } from '@rfs/base/tls';
import { refusalError } from '@rfs/protocol/exceptions';
import { httpServicePrincipal, type KerberosLogin } from '@rfs/protocol/kerberos';
import type { Credentials } from '@rfs/protocol/rpc';
import { tokenUrlString } from '@rfs/protocol/tokens';
import { namenodesOf, nameserviceOf } from '../namenodes/index.js';

export interface HttpClientOptions {
  readonly config: Config;
  readonly user: string;
  /** The real user, if `user` is impersonated (proxy user). */
  readonly realUser?: string | undefined;
  readonly credentials?: Credentials | undefined;
  /** A delegation token or a JWT. With it, nothing else is used to log in. */
  readonly bearer?: string | undefined;
  /**
   * The file system whose namenodes receive the requests, `host:port` or a nameservice. Its token may be sent to them.
   */
  readonly authority?: string;
  /** By default the one of dfs.http.policy. */
  readonly scheme?: 'http' | 'https';
}

/**
 * Sends requests to the HTTP ports of daemons, and logs in with the first of these that it has: the cluster's
 * certificate, a delegation token for the server, a Kerberos ticket. It follows no redirect, so a credential goes only
 * to the address that it was given.
 */
export class HttpClient {
  readonly options: HttpClientOptions;
  readonly scheme: 'http' | 'https';
  private readonly connections: HttpConnections;
  /** The cookies of Kerberos logins, by origin. */
  private readonly cookies = new Map<string, string>();

  constructor(
    options: HttpClientOptions,
    connections = new HttpConnections(options.config, options.credentials?.certificate),
  ) {
    this.options = options;
    this.scheme = options.scheme ?? httpSchemeOf(options.config);
    this.connections = connections;
  }

  /** A client for another caller. It shares the connections of this one. */
  as(caller: Pick<HttpClientOptions, 'user' | 'realUser' | 'bearer' | 'credentials'>): HttpClient {
    return new HttpClient({ ...this.options, ...caller }, this.connections);
  }

  urlOf(address: Address, path: string): URL {
    return new URL(`${this.scheme}://${formatAddress(address)}${path}`);
  }

  /**
   * Sends a request as the user. Like `fetch`, it throws a TypeError when there is no response, and a FailureError when
   * Kerberos has no ticket for the server. A body may be sent repeatedly, so it must be a string.
   */
  async fetch(address: URL, init: RequestInit = {}): Promise<Response> {
    const { user, realUser } = this.options;
    const url = new URL(address);
    const headers = new Headers(init.headers);
    const send = (): Promise<Response> => this.fetchWithoutLogin(url, { ...init, headers });
    const bearer = this.options.bearer ?? this.tokenFor(url);
    if (bearer !== undefined) {
      // Apache's WebHDFS accepts a token only as a query parameter.
      if (url.pathname.startsWith('/webhdfs/') && !bearer.includes('.')) url.searchParams.set('delegation', bearer);
      else headers.set('authorization', `Bearer ${bearer}`);
      return send();
    }
    if (realUser !== undefined) url.searchParams.set('doas', user);
    const cookie = this.cookies.get(url.origin);
    if (cookie === undefined) url.searchParams.set('user.name', realUser ?? user);
    else headers.set('cookie', cookie);
    const first = await send();
    // Ranger Admin sends no challenge if it has lost the session of a valid cookie.
    const wantsTicket =
      first.status === 401 &&
      (cookie !== undefined || /^negotiate\b/i.test(first.headers.get('www-authenticate') ?? ''));
    const login = wantsTicket ? this.options.credentials?.kerberos() : undefined;
    if (login === undefined) return first;
    await first.body?.cancel();
    if (isFailure(login)) throw accessDenied(login);
    url.searchParams.delete('user.name');
    headers.delete('cookie');
    const service = httpServicePrincipal(url.hostname);
    const sendTicket = async (): Promise<Response> => {
      headers.set('authorization', `Negotiate ${await spnegoToken(login, service)}`);
      const response = await send();
      const given = loginCookiesOf(response);
      if (given !== undefined) this.cookies.set(url.origin, given);
      return response;
    };
    const second = await sendTicket();
    if (!isTicketRefused(second) || !(await login.discardTicket(service))) return second;
    await second.body?.cancel();
    return sendTicket();
  }

  /** Sends a request without credentials, for public endpoints and for redirect URLs, which carry their own token. */
  fetchWithoutLogin(url: URL, init: RequestInit = {}): Promise<Response> {
    return this.connections.fetch(url, init);
  }

  private tokenFor({ protocol, hostname, port }: URL): string | undefined {
    const { credentials, authority, config } = this.options;
    const isTls = protocol === 'https:';
    if (credentials === undefined || (isTls && credentials.certificate !== undefined)) return undefined;
    const scheme = isTls ? 'swebhdfs' : 'webhdfs';
    const services = [
      `${hostname}:${port || (isTls ? 443 : 80)}`,
      `ha-${scheme}:${nameserviceOf(authority ?? '', config)}`,
    ];
    const ofWeb = credentials.tokens.find(
      ({ kind, service }) => kind === `${scheme.toUpperCase()} delegation` && services.includes(service),
    );
    // An RPC token is not sent unencrypted, unless the cluster's HTTP policy itself does not use TLS.
    const namenodes =
      authority === undefined || (!isTls && httpSchemeOf(config) === 'https') ? [] : namenodesOf(authority, config);
    const token = ofWeb ?? namenodes.map((rpc) => credentials.tokenFor([rpc.host], rpc.port)).find(Boolean);
    return token && tokenUrlString(token);
  }
}

/** The token of SPNEGO (RFC 4559) in base64. Throws FailureError. */
async function spnegoToken(login: KerberosLogin, service: string): Promise<string> {
  const context = login.initiate(service, 'spnego');
  const token = await context.step().finally(() => context.dispose());
  if (isFailure(token)) throw accessDenied(token);
  return token.toString('base64');
}

function accessDenied({ message }: Failure): FailureError {
  return refusalError('AccessControlException', message);
}

/** The cookies of a successful login, as a request sends them. Ranger Admin needs its session's besides `hadoop.auth`. */
function loginCookiesOf({ headers }: Response): string | undefined {
  const pairs = headers.getSetCookie().map((each) => each.split(';', 1)[0]!);
  const newest = new Map(pairs.map((pair) => [pair.split('=', 1)[0], pair]));
  return newest.get('hadoop.auth')?.startsWith('hadoop.auth="') ? [...newest.values()].join('; ') : undefined;
}

/** Hadoop responds with 403 both to a bad ticket and to a denied request, but gives a cookie only for a good ticket. */
function isTicketRefused(response: Response): boolean {
  return [401, 403].includes(response.status) && loginCookiesOf(response) === undefined;
}
