import { pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { type HttpClient, httpAddressesResponsiveFirst } from '@rfs/client/http';
import type { Mount } from '@rfs/mount/mount';
import type { DaemonRuntime } from '../../daemon/index.js';
import { type NamespaceEventHandler, readNamespaceEvents } from '../events/index.js';

/** The delay before the change feed is requested again after a refusal. */
const FEED_RETRY_MS = 10_000;

/** Gives the mount the change feed until `ended` aborts. Without the feed, the kernel's caches only expire. */
export async function forwardChangesToMount(
  mounted: Mount,
  { authority, path }: { readonly authority: string; readonly path: string },
  client: HttpClient,
  { log, clock }: DaemonRuntime,
  ended: AbortSignal,
): Promise<void> {
  const onChanges: NamespaceEventHandler = async (changes) => {
    for (const line of changes.flatMap(({ lines }) => lines)) await mounted.changed(JSON.parse(line));
  };
  let lastReason = '';
  const warn = (reason: string): void => {
    if (reason !== lastReason)
      log.warn('the change feed is unavailable; changes by other clients become visible only after --cache-seconds', {
        reason,
      });
    lastReason = reason;
  };
  while (!ended.aborted) {
    try {
      const query = { path, client, from: 'now', follow: true } as const;
      await readNamespaceEvents(await httpAddressesResponsiveFirst(authority, client), query, onChanges, warn, ended);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      warn(error.message);
      await pause(clock, FEED_RETRY_MS, ended);
    }
  }
}
