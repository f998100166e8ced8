import type { Address } from '@rfs/base/config';
import { pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import {
  type ChangeEventBatch,
  describeFetchError,
  type HttpClient,
  parseRemoteException,
  ServerSentEventParser,
} from '@rfs/client/http';
import { refusalError } from '@rfs/protocol/exceptions';

export interface NamespaceEventQuery {
  readonly path: string;
  readonly client: HttpClient;
  /** The index of the first event; undefined: the oldest that is kept. */
  readonly from: number | 'now' | undefined;
  /** The position after which events are wanted. It takes precedence over `from`. */
  readonly after?: string | undefined;
  readonly follow: boolean;
}

/** A namenode sends a keep-alive every 15 s. After this time without one, the reader fails over to another namenode. */
const SILENCE_MS = 40_000;
/** The pause after all namenodes were tried without success. */
const PAUSE_MS = 500;
/** Without --follow, the command gives up when no namenode has sent anything for this long. */
const TIMEOUT_MS = 60_000;

/** Gets changes that have arrived together. */
export type NamespaceEventHandler = (changes: readonly ChangeEventBatch[]) => Promise<void>;

/**
 * Reads events from any of the namenodes, and resumes at another one when the connection breaks. Every change is
 * delivered exactly once and completely. Resolves at the end of the events, or when `ended` aborts. Throws a
 * FailureError for a refusal.
 */
export async function readNamespaceEvents(
  namenodes: readonly Address[],
  query: NamespaceEventQuery,
  onChanges: NamespaceEventHandler,
  warn: (text: string) => void,
  ended: AbortSignal,
): Promise<void> {
  let { after } = query;
  let lastContactMs = systemClock.monotonicMs();
  const deliver: NamespaceEventHandler = async (changes) => {
    lastContactMs = systemClock.monotonicMs();
    after = (changes.at(-1) as ChangeEventBatch).position;
    await onChanges(changes);
  };
  // One namenode may be down while the others say what is wrong.
  let problems: string[] = [];
  for (let at = 0; ; at++) {
    const url = query.client.urlOf(namenodes[at % namenodes.length] as Address, '/events');
    const problem = await readFrom(url, { ...query, after }, deliver, ended);
    if (ended.aborted || (problem === undefined && !query.follow)) return;
    if (problem !== undefined) problems.push(problem);
    if ((at + 1) % namenodes.length !== 0) continue;
    const causes = problems.join('; ');
    problems = [];
    if (!query.follow && systemClock.monotonicMs() - lastContactMs > TIMEOUT_MS) {
      throw refusalError('ConnectException', `no namenode responds: ${causes}`);
    }
    if (at + 1 === namenodes.length && problem !== undefined) warn(`${causes}; trying again`);
    await pause(systemClock, PAUSE_MS);
  }
}

/** Returns why the connection broke; undefined when the namenode has ended the response. */
async function readFrom(
  url: URL,
  { path, client, from, after, follow }: NamespaceEventQuery,
  onChanges: NamespaceEventHandler,
  ended: AbortSignal,
): Promise<string | undefined> {
  url.search = String(new URLSearchParams({ path, follow: String(follow) }));
  if (after !== undefined) url.searchParams.set('after', after);
  else if (from !== undefined) url.searchParams.set('from', String(from));
  const stop = new AbortController();
  let silence = systemClock.setTimer(SILENCE_MS, () => stop.abort());
  try {
    const response = await client.fetch(url, { signal: AbortSignal.any([stop.signal, ended]) });
    if (response.status === 503)
      return `${url.host}: ${parseRemoteException(await response.text(), 'HTTP 503').message}`;
    if (!response.ok || response.body === null) {
      const otherwise = `${url.host} does not offer events (HTTP ${response.status})`;
      throw new FailureError(parseRemoteException(await response.text(), otherwise));
    }
    const parser = new ServerSentEventParser();
    const decoder = new TextDecoder();
    for await (const chunk of response.body) {
      silence.cancel();
      const changes = parser.take(decoder.decode(chunk as Uint8Array, { stream: true }));
      if (changes.length > 0) await onChanges(changes);
      // The response to the next request says which events are left, and what to do.
      if (parser.gone !== undefined) return `${url.host} no longer retains the next events`;
      silence = systemClock.setTimer(SILENCE_MS, () => stop.abort());
    }
    return undefined;
  } catch (error) {
    if (error instanceof FailureError || !(error instanceof Error)) throw error;
    return `no response from ${url.host}: ${describeFetchError(error)}`;
  } finally {
    silence.cancel();
  }
}
