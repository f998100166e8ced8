import { refuseBad } from './failure.js';
import { user } from './identity.js';
import { ask, origin } from './namenodes.js';
import { CHANGE_HEADERS, credentialsFor } from './session.js';

function address(path: string): string {
  if (user.value === '') return path;
  return `${path}${path.includes('?') ? '&' : '?'}user.name=${encodeURIComponent(user.value)}`;
}

/**
 * Reads from the console's API.
 * @param path such as `/datanodes`, with its query
 * @throws Refusal
 */
export async function getJson<T>(path: string, signal?: AbortSignal): Promise<T> {
  const answer = await ask(address(`/api/v1${path}`), signal ? { signal } : {});
  await refuseBad(answer);
  return (await answer.json()) as T;
}

/**
 * Changes or runs something through the console's API.
 * @throws Refusal
 */
export async function change<T>(path: string, body: unknown, signal?: AbortSignal): Promise<T> {
  const answer = await ask(address(`/api/v1${path}`), {
    method: 'POST',
    headers: CHANGE_HEADERS,
    body: JSON.stringify(body),
    ...(signal && { signal }),
  });
  await refuseBad(answer);
  return (await answer.json()) as T;
}

/** The warnings of a dry run of a change. */
export async function warningsOf(path: string, body: object): Promise<readonly string[]> {
  return (await change<{ warnings?: readonly string[] }>(path, { ...body, dryRun: true })).warnings ?? [];
}

/**
 * The changes of the namespace at and below a path (docs/guides/data/events.md). Without the position `after`, they
 * begin now.
 */
export function openEvents(path: string, after: string | undefined): EventSource {
  const url = origin.value + address(`/events?${new URLSearchParams(after ? { path, after } : { path, from: 'now' })}`);
  return new EventSource(url, { withCredentials: credentialsFor(origin.value) === 'include' });
}
