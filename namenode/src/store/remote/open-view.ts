import { silentLogger } from '@rfs/base/log';
import type { StoreSnapshot } from '@rfs/base/store';
import { systemClock } from '@rfs/base/system';
import type { EngineSettings } from './engines/open-engine.js';
import { RemoteStore } from './remote-store.js';
import { ThreadConnection } from './thread-connection.js';

const CACHE_BYTES = 32 << 20;
/** Reads fail once later checkpoints have overwritten so much. */
const UNDO_BYTES = 256 << 20;

/** Opens the newest checkpoint of a remote store, for a thread that may block. The view does not change. */
export function openRemoteView(settings: EngineSettings): StoreSnapshot {
  const fatal = (error: Error): never => {
    throw error;
  };
  const connection = new ThreadConnection(settings, silentLogger, fatal);
  const store = new RemoteStore({
    connection,
    clock: systemClock,
    defer: (action) => void systemClock.setTimer(0, action),
    cacheBytes: CACHE_BYTES,
    bufferBytes: UNDO_BYTES,
    resident: [],
    fatal,
  });
  return { get: store.get.bind(store), range: store.range.bind(store), close: () => void connection.close() };
}
