import { signal } from '@preact/signals';
import { askForLogin, credentialsFor } from './session.js';

/** The connection state that the page displays; undefined while the connection works. */
export interface Connection {
  /** The host and port of the namenode that stopped responding. */
  readonly lost: string;
  /** The namenode that is used instead; undefined while the page searches for one. */
  readonly now: string | undefined;
  /** True if all namenodes were tried, and none has responded. */
  readonly none: boolean;
}

/** The origin of the current namenode, such as `http://10.0.0.1:9870`. */
export const origin = signal(location.origin);
export const connection = signal<Connection | undefined>(undefined);

let known: readonly string[] = [location.origin];
let looking: Promise<void> | undefined;

/** The timeout of a namenode liveness probe. */
const ALIVE_MS = 1500;
const PAUSE_MS = 500;
const LOOK_AGAIN_MS = 3000;
const MAX_TRIES = 5;

/** Records the origins of all namenodes, as listed in the overview, for failover. */
export function knowNamenodes(origins: readonly string[]): void {
  known = [...new Set([location.origin, ...origins])];
}

/**
 * Sends a request to the current namenode. If it does not respond, the page displays a notice and fails over to another
 * namenode. Only GET requests are retried.
 * @throws Error if a request that may have changed something got no response
 */
export async function ask(path: string, init: RequestInit = {}): Promise<Response> {
  for (let tries = 1; ; tries++) {
    const asked = origin.value;
    try {
      const answer = await fetch(asked + path, { ...init, credentials: credentialsFor(asked) });
      if (answer.status === 401) askForLogin(asked);
      return answer;
    } catch (error) {
      if (init.signal?.aborted || tries === MAX_TRIES) throw error;
      await goOn(asked);
      if ((init.method ?? 'GET') !== 'GET')
        throw new Error('The connection to the namenode was lost. Check whether the change was applied.');
    }
  }
}

/** Searches for a responsive namenode until one is found. */
export function goOn(lost: string): Promise<void> {
  if (origin.value !== lost) return Promise.resolve();
  looking ??= findNamenode(lost).finally(() => {
    looking = undefined;
  });
  return looking;
}

async function findNamenode(lost: string): Promise<void> {
  // A single request can fail while the namenode is live, for example when a proxy closes an idle connection.
  if (await lives(lost)) return;
  connection.value = { lost: hostOf(lost), now: undefined, none: false };
  for (;;) {
    const found = await Promise.any(known.map(async (each) => ((await lives(each)) ? each : Promise.reject()))).catch(
      () => undefined,
    );
    if (found !== undefined) {
      origin.value = found;
      connection.value = found === lost ? undefined : { lost: hostOf(lost), now: hostOf(found), none: false };
      if (found !== lost) void waitFor(lost);
      return;
    }
    connection.value = { lost: hostOf(lost), now: undefined, none: true };
    await pause(PAUSE_MS);
  }
}

/** Removes the notice when the lost namenode responds again. The page keeps using the current namenode. */
async function waitFor(lost: string): Promise<void> {
  while (connection.value?.lost === hostOf(lost)) {
    if (await lives(lost)) connection.value = undefined;
    else await pause(LOOK_AGAIN_MS);
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

async function lives(candidate: string): Promise<boolean> {
  try {
    const answer = await fetch(`${candidate}/webhdfs/v1/?op=GETHOMEDIRECTORY`, {
      signal: AbortSignal.timeout(ALIVE_MS),
      credentials: credentialsFor(candidate),
    });
    if (answer.status === 401 && candidate === origin.peek()) askForLogin(candidate);
    return answer.ok || answer.status === 401;
  } catch {
    return false;
  }
}

function hostOf(url: string): string {
  return new URL(url).host;
}
