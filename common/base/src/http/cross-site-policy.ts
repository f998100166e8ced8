import type { IncomingHttpHeaders } from 'node:http';
import { isIpAddress, parseAuthority } from '../address/index.js';
import { webOptions } from '../config/index.js';

/**
 * The query parameter with which a namenode vouches for a web page when it redirects it to a datanode. Its value is the
 * datanode's UUID. That works as a CSRF token, because pages of other sites cannot read the responses of any HTTP port.
 */
export const DATANODE_ID_PARAMETER = 'datanodeuuid';

/**
 * Which host names an HTTP port accepts, and which web pages may use it
 * (docs/explanation/decisions/namenodes/authentication.md#cross-origin-requests).
 */
export interface CrossSitePolicy {
  /** The names of this daemon and its cluster that are in the settings. */
  readonly ownHosts?: readonly string[];
  /** rfs.http.allowed-hosts: names, `*.domain`, or `*`. */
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
 * Checks the Host header, against DNS rebinding. A port on loopback knows all its names. Any other port can be reached
 * under names that it does not know, so it checks only if the operator has listed them.
 * @returns the text of the refusal; undefined when the request is accepted
 */
export function checkHostHeader(
  policy: CrossSitePolicy,
  isOnLoopback: boolean,
  { headers }: RequestHead,
): string | undefined {
  const { ownHosts = [], allowedHosts } = policy;
  // Every browser sends the header.
  if (!headers.host || (allowedHosts === undefined && !isOnLoopback)) return undefined;
  const host = parseAuthority(headers.host)?.host.toLowerCase();
  if (host !== undefined) {
    const name = host.replace(/\.$/, '');
    if (cannotBeRebound(host) || [...ownHosts, ...(allowedHosts ?? [])].some((each) => matches(each, name))) {
      return undefined;
    }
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

/** True for hosts that nobody can register in the public DNS: addresses, names without a dot, and localhost (RFC 6761). */
function cannotBeRebound(host: string): boolean {
  return isIpAddress(host) || !host.includes('.') || /\.(?:localhost|localdomain)$/.test(host);
}

function matches(pattern: string, name: string): boolean {
  const wanted = pattern.toLowerCase();
  return wanted === '*' || wanted === name || (wanted.startsWith('*.') && name.endsWith(wanted.slice(1)));
}

/**
 * True for a request from a browser. A page that sends no Origin header cannot change User-Agent in a request to another
 * site, and every browser's begins with "Mozilla/".
 */
export function isFromBrowser({ headers }: RequestHead): boolean {
  return headers.origin !== undefined || (headers['user-agent']?.startsWith('Mozilla/') ?? false);
}
