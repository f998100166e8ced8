import type { StoreSnapshot } from '@rfs/base/store';
import { openLmdbView } from './lmdb.js';
import type { RemoteLocation } from './remote/engine.js';
import { RemoteViews } from './remote/open-view.js';

/** The directory of a local store, or the connection settings of a remote one. It can be sent to another thread. */
export type StoreLocation = string | RemoteLocation;

/**
 * Opens the durable state of a store that a namenode is using, for a thread that may block. Returns undefined if a Raft
 * snapshot has just replaced the store.
 */
export function openView(location: StoreLocation): StoreSnapshot | undefined {
  if (typeof location === 'string') return openLmdbView(location);
  const views = new RemoteViews(location);
  return { ...views.open(), close: () => views.close() };
}
