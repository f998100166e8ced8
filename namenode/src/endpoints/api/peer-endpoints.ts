import { CSRF_HEADER, type Login, loginOf } from '@rfs/protocol/http';
import type { FastifyRequest } from 'fastify';
import type { Updates } from './contract/updates.js';
import { API } from './route.js';

/** The answer of the leading namenode. */
export interface RelayedAnswer {
  readonly status: number;
  readonly body: string;
}

/**
 * Header of a request that a namenode forwards for a client. The receiver answers it itself and does not forward it.
 */
export const HANDED = 'x-rfs-handed-over';
/** A leader that does not answer for this long counts as gone. For live events the limit is shorter. */
const UPDATES_TIMEOUT_MS = 1500;
const TIMEOUT_MS = 5000;
/** Shorter, so that a leader which waits for a daemon still answers in time. */
const READ_TIMEOUT_MS = 3000;
/** Changes may take longer, because the leader waits for other members. */
const CHANGE_TIMEOUT_MS = 30_000;

/** The addresses of the namenodes in the group. */
export interface Peers {
  /** True when this namenode leads. */
  readonly leads: boolean;
  /** host:port of the HTTP port of the leader; undefined when no other namenode leads. */
  readonly leader: string | undefined;
  /** The same for all other namenodes. */
  readonly others: readonly string[];
}

/**
 * Sends a request to `host:port` for a caller, or else in the name of this namenode. Rejects without an answer. Only
 * namenodes accept tokens. With `own credentials`, this namenode shows its certificate or Kerberos ticket instead.
 */
export type AskPeer = (
  address: string,
  path: string,
  init: RequestInit,
  login?: Login | 'own credentials',
) => Promise<Response>;

/** Sends requests to the HTTP ports of the other namenodes, and of other daemons. */
export class PeerEndpoints {
  private readonly peers: () => Peers;
  private readonly ask: AskPeer;

  constructor(peers: () => Peers, ask: AskPeer) {
    this.ask = ask;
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

  /** Reads a page of any daemon, by default in the name of this namenode. Undefined without an answer. */
  read(
    address: string,
    path: string,
    login?: Login | 'own credentials',
    timeoutMs = READ_TIMEOUT_MS,
  ): Promise<RelayedAnswer | undefined> {
    return send(this.ask, address, path, { signal: AbortSignal.timeout(timeoutMs) }, login);
  }

  /** Forwards a user's request to the leader. Undefined when there is no leader or it does not answer. */
  async askLeader(request: FastifyRequest): Promise<RelayedAnswer | undefined> {
    const { leader } = this.peers();
    return leader === undefined ? undefined : passOn(this.ask, leader, request);
  }

  /** Forwards a request to all other namenodes. Those that do not answer are ignored. */
  async broadcast(request: FastifyRequest): Promise<void> {
    await Promise.all(this.peers().others.map((other) => passOn(this.ask, other, request)));
  }

  /** The updates from the leader; undefined as in `askLeader`. */
  async updates(): Promise<Updates | undefined> {
    const { leader } = this.peers();
    if (leader === undefined) return undefined;
    const answer = await send(this.ask, leader, `${API}/updates`, { signal: AbortSignal.timeout(UPDATES_TIMEOUT_MS) });
    return answer?.status === 200 ? (JSON.parse(answer.body) as Updates) : undefined;
  }
}

async function passOn(ask: AskPeer, http: string, request: FastifyRequest): Promise<RelayedAnswer | undefined> {
  if (request.headers[HANDED] !== undefined) return undefined;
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
  return send(ask, http, `${path}?${query}`, init, loginOf(request));
}

async function send(
  ask: AskPeer,
  ...[http, path, init, login]: Parameters<AskPeer>
): Promise<RelayedAnswer | undefined> {
  try {
    const answer = await ask(http, path, { ...init, headers: { ...init.headers, [HANDED]: '1' } }, login);
    return { status: answer.status, body: await answer.text() };
  } catch {
    // The caller is told that there is no leader.
    return undefined;
  }
}
