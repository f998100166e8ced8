import type { StoreSnapshot } from '@rfs/base/store';
import { openLmdbView } from './lmdb.js';
import type { RemoteStoreConnectOptions } from './remote/engine.js';
import { BlockingRemoteStoreViews } from './remote/open-view.js';

/** The directory of a local store, or the connection settings of a remote one. It can be sent to another thread. */
export type StoreLocation = string | RemoteStoreConnectOptions;

/**
 * Opens the durable state of a store that a namenode is using, for a thread that may block. Returns undefined if a Raft
 * snapshot has just replaced the store.
 */
export function openReadOnlyStoreView(location: StoreLocation): StoreSnapshot | undefined {
  if (typeof location === 'string') return openLmdbView(location);
  const views = new BlockingRemoteStoreViews(location);
  return { ...views.open(), close: () => views.close() };
}
