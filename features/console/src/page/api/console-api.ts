import { actingUserName } from './acting-user.js';
import { throwIfErrorResponse } from './failure.js';
import { fetchFromNamenode, namenodeOrigin } from './namenode-failover.js';
import { CSRF_SAFE_POST_HEADERS, credentialsModeFor } from './session.js';

function address(path: string): string {
  if (actingUserName.value === '') return path;
  return `${path}${path.includes('?') ? '&' : '?'}user.name=${encodeURIComponent(actingUserName.value)}`;
}

/**
 * Reads from the console's API.
 * @param path such as `/datanodes`, with its query
 * @throws Refusal
 */
export async function getJson<T>(path: string, signal?: AbortSignal): Promise<T> {
  const response = await fetchFromNamenode(address(`/api/v1${path}`), signal ? { signal } : {});
  await throwIfErrorResponse(response);
  return (await response.json()) as T;
}

/**
 * Changes or runs something through the console's API.
 * @throws Refusal
 */
export async function postJson<T>(path: string, body: unknown, signal?: AbortSignal): Promise<T> {
  const response = await fetchFromNamenode(address(`/api/v1${path}`), {
    method: 'POST',
    headers: CSRF_SAFE_POST_HEADERS,
    body: JSON.stringify(body),
    ...(signal && { signal }),
  });
  await throwIfErrorResponse(response);
  return (await response.json()) as T;
}

/** The warnings of a dry run of a change. */
export async function fetchDryRunWarnings(path: string, body: object): Promise<readonly string[]> {
  return (await postJson<{ warnings?: readonly string[] }>(path, { ...body, dryRun: true })).warnings ?? [];
}

/**
 * The changes of the namespace at and below a path (docs/data/events.md). Without the position `after`, they
 * begin now.
 */
export function openNamespaceEventStream(path: string, after: string | undefined): EventSource {
  const url =
    namenodeOrigin.value + address(`/events?${new URLSearchParams(after ? { path, after } : { path, from: 'now' })}`);
  return new EventSource(url, { withCredentials: credentialsModeFor(namenodeOrigin.value) === 'include' });
}
