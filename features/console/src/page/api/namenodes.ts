import { signal } from '@preact/signals';
import { askForLogin, credentialsFor } from './session.js';

/** What the reader is told about the connection; undefined: all is well. */
export interface Connection {
  /** The host and port of the namenode that stopped answering. */
  readonly lost: string;
  /** The one that answers instead; undefined while one is looked for. */
  readonly now: string | undefined;
  /** All namenodes were asked, and none has answered. */
  readonly none: boolean;
}

/** The origin of the namenode that is asked, such as `http://10.0.0.1:9870`. */
export const origin = signal(location.origin);
export const connection = signal<Connection | undefined>(undefined);

let known: readonly string[] = [location.origin];
let looking: Promise<void> | undefined;

/** How long a namenode may take to show that it lives. */
const ALIVE_MS = 1500;
const PAUSE_MS = 500;
const LOOK_AGAIN_MS = 3000;
const MAX_TRIES = 5;

/** Tells of the namenodes that there are, from the overview. */
export function knowNamenodes(origins: readonly string[]): void {
  known = [...new Set([location.origin, ...origins])];
}

/**
 * Asks the namenode. When it does not answer, the page says so and goes on with another one, which is asked again
 * only for what changes nothing.
 * @throws TypeError when nobody answered a request that may have changed something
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
        throw new Error('The namenode went away. Look whether the change was made.');
    }
  }
}

/** Looks for a namenode that answers, until there is one. */
export function goOn(lost: string): Promise<void> {
  if (origin.value !== lost) return Promise.resolve();
  looking ??= findNamenode(lost).finally(() => {
    looking = undefined;
  });
  return looking;
}

async function findNamenode(lost: string): Promise<void> {
  // A request may fail alone, as when a proxy closes an idle connection.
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

/** The reader need not be told any longer once the lost one is back; the page stays where it is. */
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
