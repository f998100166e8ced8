import { signal } from '@preact/signals';
import { credentialsModeFor, showLoginPage } from './session.js';

/** The connection state that the page displays; undefined while the connection works. */
export interface ConnectionProblem {
  /** The host and port of the namenode that stopped responding. */
  readonly lost: string;
  /** The namenode that is used instead; undefined while the page searches for one. */
  readonly now: string | undefined;
  /** True if all namenodes were tried, and none has responded. */
  readonly none: boolean;
}

/** The origin of the current namenode, such as `http://10.0.0.1:9870`. */
export const namenodeOrigin = signal(location.origin);
export const connectionProblem = signal<ConnectionProblem | undefined>(undefined);

let known: readonly string[] = [location.origin];
let pendingSearch: Promise<void> | undefined;

/** The timeout of a namenode liveness probe. */
const ALIVE_MS = 1500;
const PAUSE_MS = 500;
const RETRY_INTERVAL_MS = 3000;
const MAX_TRIES = 5;

/** Records the origins of all namenodes, as listed in the overview, for failover. */
export function setKnownNamenodes(origins: readonly string[]): void {
  known = [...new Set([location.origin, ...origins])];
}

/**
 * Sends a request to the current namenode. If it does not respond, the page displays a notice and fails over to another
 * namenode. Only GET requests are retried.
 * @throws Error if a request that may have changed something got no response
 */
export async function fetchFromNamenode(path: string, init: RequestInit = {}): Promise<Response> {
  for (let tries = 1; ; tries++) {
    const requestedOrigin = namenodeOrigin.value;
    try {
      const response = await fetch(requestedOrigin + path, {
        ...init,
        credentials: credentialsModeFor(requestedOrigin),
      });
      if (response.status === 401) showLoginPage(requestedOrigin);
      return response;
    } catch (error) {
      if (init.signal?.aborted) throw error;
      if (tries === MAX_TRIES)
        throw new Error('The namenode, or the datanode that it redirects to, does not respond.', { cause: error });
      await failOverToLiveNamenode(requestedOrigin);
      if ((init.method ?? 'GET') !== 'GET')
        throw new Error('The connection to the namenode was lost. Check whether the change was applied.');
    }
  }
}

/** Searches for a responsive namenode until one is found. */
export function failOverToLiveNamenode(lost: string): Promise<void> {
  if (namenodeOrigin.value !== lost) return Promise.resolve();
  pendingSearch ??= findNamenode(lost).finally(() => {
    pendingSearch = undefined;
  });
  return pendingSearch;
}

async function findNamenode(lost: string): Promise<void> {
  // A single request can fail while the namenode is live, for example when a proxy closes an idle connection.
  if (await lives(lost)) return;
  connectionProblem.value = { lost: hostOf(lost), now: undefined, none: false };
  for (;;) {
    const found = await Promise.any(known.map(async (each) => ((await lives(each)) ? each : Promise.reject()))).catch(
      () => undefined,
    );
    if (found !== undefined) {
      namenodeOrigin.value = found;
      connectionProblem.value = found === lost ? undefined : { lost: hostOf(lost), now: hostOf(found), none: false };
      if (found !== lost) void waitFor(lost);
      return;
    }
    connectionProblem.value = { lost: hostOf(lost), now: undefined, none: true };
    await pause(PAUSE_MS);
  }
}

/** Removes the notice when the lost namenode responds again. The page keeps using the current namenode. */
async function waitFor(lost: string): Promise<void> {
  while (connectionProblem.value?.lost === hostOf(lost)) {
    if (await lives(lost)) connectionProblem.value = undefined;
    else await pause(RETRY_INTERVAL_MS);
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

async function lives(candidate: string): Promise<boolean> {
  try {
    const response = await fetch(`${candidate}/webhdfs/v1/?op=GETHOMEDIRECTORY`, {
      signal: AbortSignal.timeout(ALIVE_MS),
      credentials: credentialsModeFor(candidate),
    });
    if (response.status === 401 && candidate === namenodeOrigin.peek()) showLoginPage(candidate);
    return response.ok || response.status === 401;
  } catch {
    return false;
  }
}

function hostOf(url: string): string {
  return new URL(url).host;
}
