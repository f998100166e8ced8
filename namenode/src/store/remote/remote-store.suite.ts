import type { StoreWriter } from '@rfs/base/store';
import { systemClock } from '@rfs/base/system';
import { storeSuite } from '../contract.suite.js';
import type { Connection } from './connection.js';
import { RemoteStore } from './remote-store.js';

/** Each transaction is one entry of a log, and writes something, as those of the state machine do. */
class LoggedStore extends RemoteStore {
  override write<T>(body: (writer: StoreWriter) => T): T {
    const result = super.write((writer) => {
      writer.delete(Buffer.from('none'));
      return body(writer);
    });
    this.applied([{ term: 1, data: new Uint8Array(0) }]);
    return result;
  }
}

/** Runs the suite of the store contract without a cache. `connect` returns a connection to a new, empty store. */
export function remoteStoreSuite(name: string, connect: () => Connection, cleanUp = (): void => {}): void {
  const open = (connection: Connection): LoggedStore => {
    const fatal = (error: Error): never => {
      throw error;
    };
    const limits = { cacheBytes: 0, bufferBytes: 1 << 20, resident: [] };
    const store = new LoggedStore({ connection, clock: systemClock, defer: setImmediate, fatal, ...limits });
    store.start({ intervalMs: 50, undoRows: 3, clusterId: () => 'CID', isLeader: () => true });
    return store;
  };
  storeSuite(name, {
    fresh: () => {
      const connection = connect();
      return { store: open(connection), reopen: async () => open(connection) };
    },
    cleanUp,
  });
}
