import { VirtualClock } from '@rfs/base/system';
import { bytesToLatin1, latin1ToBytes } from '../sorted-map.js';
import { MemoryStoreConnection } from './memory-connection.js';
import type { RemoteStoreOptions } from './options.js';
import { RemoteStore } from './remote-store.js';

const INTERVAL_MS = 100;

/** Replicas of one remote store in memory. Time passes only in `run`. */
export class TestRemoteStoreReplicas {
  readonly clock = new VirtualClock();
  readonly connection = new MemoryStoreConnection((action) => this.defer(action));
  readonly fatal: string[] = [];

  open(isLeader: boolean, options: Partial<RemoteStoreOptions> = {}): RemoteStore {
    const { connection, clock } = this;
    const store = new RemoteStore({
      connection,
      clock,
      defer: (action) => this.defer(action),
      cacheBytes: 0,
      bufferBytes: 1 << 20,
      resident: [],
      fatal: ({ message }) => this.fatal.push(message),
      ...options,
    });
    store.start({ intervalMs: INTERVAL_MS, undoRows: 3, clusterId: () => 'CID', isLeader: () => isLeader });
    return store;
  }

  /** Long enough for a checkpoint, and for the other replicas to see it. */
  run(): void {
    this.clock.advance(3 * INTERVAL_MS);
  }

  private defer(action: () => void): void {
    this.clock.setTimer(1, action);
  }
}

/** Applies one log entry that writes these rows. */
export function applyTestRows(store: RemoteStore, rows: Record<string, string | null>): void {
  store.write((writer) => {
    for (const [key, value] of Object.entries(rows)) {
      if (value === null) writer.delete(latin1ToBytes(key));
      else writer.put(latin1ToBytes(key), latin1ToBytes(value));
    }
  });
  store.applied([{ term: 1, data: Buffer.from(JSON.stringify(rows)) }]);
}

export function formatStoreRows(store: RemoteStore, reverse = false): string {
  const rows: string[] = [];
  store.range(
    latin1ToBytes('a'),
    latin1ToBytes('z'),
    (key, value) => rows.push(`${bytesToLatin1(key)}=${bytesToLatin1(value)}`) > 0,
    reverse,
  );
  return rows.join(' ');
}
