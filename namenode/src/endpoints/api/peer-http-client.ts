import { CSRF_HEADER, type HttpLogin, httpLoginOf } from '@rfs/protocol/http';
import type { FastifyRequest } from 'fastify';
import { API_PATH_PREFIX } from './route.js';
import type { ConsoleLiveUpdates } from './schemas/updates.js';

/** The response of the leading namenode. */
export interface RelayedResponse {
  readonly status: number;
  readonly body: string;
}

/** Header of a request that a namenode forwards for a client. The receiver serves it and does not forward it. */
export const FORWARDED_REQUEST_HEADER = 'x-rfs-handed-over';
/** Timeouts of requests to the leader. The one for live updates is the shortest. */
const UPDATES_TIMEOUT_MS = 1500;
const TIMEOUT_MS = 5000;
/** The timeout of reads. It is short, so that a leader that waits for a daemon still responds in time. */
const READ_TIMEOUT_MS = 3000;
/** Changes may take longer, because the leader waits for other members. */
const CHANGE_TIMEOUT_MS = 30_000;

/** The addresses of the namenodes in the group. */
export interface PeerNamenodeAddresses {
  /** True when this namenode leads. */
  readonly leads: boolean;
  /** host:port of the HTTP port of the leader; undefined when no other namenode leads. */
  readonly leader: string | undefined;
  /** host:port of the HTTP ports of all other namenodes. */
  readonly others: readonly string[];
}

/**
 * Sends a request to `host:port` on behalf of a caller, or else as this namenode. Rejects if there is no response. Only
 * namenodes accept tokens. With `own credentials`, this namenode presents its certificate or Kerberos ticket instead.
 */
export type SendPeerHttpRequest = (
  address: string,
  path: string,
  init: RequestInit,
  login?: HttpLogin | 'own credentials',
) => Promise<Response>;

/** Sends requests to the HTTP ports of the other namenodes, and of other daemons. */
export class PeerHttpClient {
  private readonly peers: () => PeerNamenodeAddresses;
  private readonly request: SendPeerHttpRequest;

  constructor(peers: () => PeerNamenodeAddresses, request: SendPeerHttpRequest) {
    this.request = request;
    this.peers = peers;
  }

  /** True when this namenode leads. */
  get leadsHere(): boolean {
    return this.peers().leads;
  }

  /** host:port of the HTTP ports of the other namenodes. */
  get namenodes(): readonly string[] {
    return this.peers().others;
  }

  /** Reads a page of any daemon, by default in the name of this namenode. Undefined without a response. */
  read(
    address: string,
    path: string,
    login?: HttpLogin | 'own credentials',
    timeoutMs = READ_TIMEOUT_MS,
  ): Promise<RelayedResponse | undefined> {
    return send(this.request, address, path, { signal: AbortSignal.timeout(timeoutMs) }, login);
  }

  /** Forwards a user's request to the leader. Undefined when there is no leader or it does not respond. */
  async requestFromLeader(request: FastifyRequest): Promise<RelayedResponse | undefined> {
    const { leader } = this.peers();
    return leader === undefined ? undefined : passOn(this.request, leader, request);
  }

  /** Forwards a request to all other namenodes. Those that do not respond are ignored. */
  async broadcast(request: FastifyRequest): Promise<void> {
    await Promise.all(this.peers().others.map((other) => passOn(this.request, other, request)));
  }

  /** The updates from the leader; undefined as in `requestFromLeader`. */
  async updates(): Promise<ConsoleLiveUpdates | undefined> {
    const { leader } = this.peers();
    if (leader === undefined) return undefined;
    const response = await send(this.request, leader, `${API_PATH_PREFIX}/updates`, {
      signal: AbortSignal.timeout(UPDATES_TIMEOUT_MS),
    });
    return response?.status === 200 ? (JSON.parse(response.body) as ConsoleLiveUpdates) : undefined;
  }
}

async function passOn(
  requestPeer: SendPeerHttpRequest,
  http: string,
  request: FastifyRequest,
): Promise<RelayedResponse | undefined> {
  if (request.headers[FORWARDED_REQUEST_HEADER] !== undefined) return undefined;
  const mark = request.url.indexOf('?');
  const query = new URLSearchParams(mark < 0 ? '' : request.url.slice(mark + 1));
  for (const name of [...query.keys()]) if (/^(?:doas|user\.name|delegation)$/i.test(name)) query.delete(name);
  const path = mark < 0 ? request.url : request.url.slice(0, mark);
  const isChange = request.method === 'POST';
  const init = {
    method: request.method,
    headers: isChange ? { [CSRF_HEADER]: '1', 'content-type': 'application/json' } : {},
    ...(isChange ? { body: JSON.stringify(request.body ?? {}) } : {}),
    signal: AbortSignal.timeout(isChange ? CHANGE_TIMEOUT_MS : TIMEOUT_MS),
  };
  return send(requestPeer, http, `${path}?${query}`, init, httpLoginOf(request));
}

async function send(
  request: SendPeerHttpRequest,
  ...[http, path, init, login]: Parameters<SendPeerHttpRequest>
): Promise<RelayedResponse | undefined> {
  try {
    const response = await request(
      http,
      path,
      { ...init, headers: { ...init.headers, [FORWARDED_REQUEST_HEADER]: '1' } },
      login,
    );
    return { status: response.status, body: await response.text() };
  } catch {
    // The caller reports that there is no leader.
    return undefined;
  }
}
