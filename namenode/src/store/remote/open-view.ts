import { silentLogger } from '@rfs/base/log';
import type { StoreSnapshot } from '@rfs/base/store';
import { systemClock } from '@rfs/base/system';
import { verifiedStoreSnapshot } from '../integrity/verified-store.js';
import type { RemoteStoreConnectOptions } from './engine.js';
import { RemoteStore } from './remote-store.js';
import { WorkerStoreConnection } from './thread-connection.js';

const CACHE_BYTES = 32 << 20;
/** The memory limit of a view's undo log. Reads fail once later checkpoints have overwritten more than this. */
const UNDO_BYTES = 256 << 20;

function fatal(error: Error): never {
  throw error;
}

/** A connection to a remote store, for a thread that may block. */
export class BlockingRemoteStoreViews {
  private readonly connection: WorkerStoreConnection;

  constructor(settings: RemoteStoreConnectOptions) {
    this.connection = new WorkerStoreConnection(settings, silentLogger, fatal);
  }

  /** Opens the newest checkpoint. The view does not change, and ends with the connection. */
  open(): StoreSnapshot {
    const store = new RemoteStore({
      connection: this.connection,
      clock: systemClock,
      defer: (action) => void systemClock.setTimer(0, action),
      cacheBytes: CACHE_BYTES,
      bufferBytes: UNDO_BYTES,
      resident: [],
      fatal,
    });
    return verifiedStoreSnapshot({
      get: store.get.bind(store),
      range: store.range.bind(store),
      close: () => undefined,
    });
  }

  close(): void {
    void this.connection.close();
  }
}
