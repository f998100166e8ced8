import type { IncomingHttpHeaders } from 'node:http';
import { isIpAddress, mayBeSameHost, parseAuthority } from '../address/index.js';
import { webOptions } from '../config/index.js';
import type { MachineNames } from '../network/index.js';

/**
 * The query parameter with which a namenode vouches for a web page when it redirects it to a datanode. Its value is the
 * datanode's UUID. That works as a CSRF token, because pages of other sites cannot read the responses of any HTTP port.
 */
export const DATANODE_ID_PARAMETER = 'datanodeuuid';

/**
 * Which host names an HTTP port accepts, and which web pages may use it
 * (docs/contributing/security.md#cross-origin-requests).
 */
export interface CrossSitePolicy {
  /** The names of this daemon and its cluster that are in the settings. */
  readonly ownHosts?: readonly string[];
  /** Looks up more names of this daemon. It is called only for a request whose host is not in the settings. */
  readonly machineNames?: () => Promise<MachineNames>;
  /** rfs.http.allowed-hosts: names, `*.domain`, or `*`. If undefined, a port beyond loopback accepts every name. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** `scheme://host[:port]` of the pages that may use this port besides its own, or `*`. */
  readonly allowedOrigins?: () => readonly string[];
  /** Set on a datanode: see {@link DATANODE_ID_PARAMETER}. */
  readonly datanodeUuid?: string;
  /** For a server that does not listen itself: false when one of its ports can be reached from other machines. */
  readonly isOnLoopback?: boolean;
}

/** The parts of a request that the policy looks at. */
interface RequestHead {
  readonly url?: string | undefined;
  readonly headers: IncomingHttpHeaders;
}

/**
 * Checks the Host header, against DNS rebinding.
 * @returns the text of the refusal; undefined when the request is accepted
 */
export function checkHostHeader(
  policy: CrossSitePolicy,
  isOnLoopback: boolean,
  { headers }: RequestHead,
  { names, searchDomains }: MachineNames = { names: [], searchDomains: [] },
): string | undefined {
  const { ownHosts = [], allowedHosts } = policy;
  // Every browser sends the header.
  if (!headers.host || (allowedHosts === undefined && !isOnLoopback)) return undefined;
  const host = parseAuthority(headers.host)?.host.toLowerCase();
  if (host !== undefined) {
    if (cannotBeRebound(host)) return undefined;
    const name = host.replace(/\.$/, '');
    const suffixes = searchDomains.map((domain) => `.${domain.toLowerCase()}`).filter((each) => name.endsWith(each));
    const forms = [name, ...suffixes.map((suffix) => name.slice(0, -suffix.length))];
    const patterns = [...ownHosts, ...names, ...(allowedHosts ?? [])];
    if (patterns.some((pattern) => forms.some((form) => matches(pattern, form)))) return undefined;
  }
  return `This server does not accept the host name ${headers.host}. If the name is yours, add it to ${webOptions.allowedHosts.key}`;
}

/**
 * Checks the Origin header, against cross-site requests. Programs other than browsers send none.
 * @returns the text of the refusal; undefined when the request is accepted
 */
export function checkOriginHeader(policy: CrossSitePolicy, { url = '', headers }: RequestHead): string | undefined {
  const { origin, host } = headers;
  if (origin === undefined) return undefined;
  // A proxy may have rewritten Host. Only the browser itself can set Sec-Fetch-Site.
  if (origin.replace(/^https?:\/\//, '') === host || headers['sec-fetch-site'] === 'same-origin') return undefined;
  if (policy.allowedOrigins?.().some((each) => each === '*' || each.toLowerCase() === origin)) return undefined;
  const query = new URLSearchParams(url.slice(url.indexOf('?') + 1));
  if (query.get(DATANODE_ID_PARAMETER) === policy.datanodeUuid) return undefined;
  return `Web pages of ${origin} may not use this server. If the site is yours, add it to ${webOptions.allowedOrigins.key}`;
}

/** True for hosts that are not looked up in the network: addresses, and localhost (RFC 6761). */
function cannotBeRebound(host: string): boolean {
  return isIpAddress(host) || /(?:^|\.)localhost(?:\.localdomain)?$/.test(host);
}

/** A name matches its own short form, but a short name does not match itself in another domain. */
function matches(pattern: string, name: string): boolean {
  const wanted = pattern.toLowerCase();
  if (wanted.startsWith('*')) return wanted === '*' || (wanted.startsWith('*.') && name.endsWith(wanted.slice(1)));
  return name.includes('.') ? wanted === name : mayBeSameHost(wanted, name);
}

/**
 * True for a request from a browser. A page that sends no Origin header cannot change User-Agent in a request to another
 * site, and every browser's begins with "Mozilla/".
 */
export function isFromBrowser({ headers }: RequestHead): boolean {
  return headers.origin !== undefined || (headers['user-agent']?.startsWith('Mozilla/') ?? false);
}
