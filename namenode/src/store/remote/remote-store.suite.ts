import type { StoreWriter } from '@rfs/base/store';
import { systemClock } from '@rfs/base/system';
import { storeContractSuite } from '../contract.suite.js';
import type { RemoteStoreConnection } from './connection.js';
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

/** Connects to one store. `close` is called when the connection is no longer used. */
type Connect = () => RemoteStoreConnection & { close?(): Promise<void> };

/** Runs the suite of the store contract without a cache. Each call of `place` makes a new, empty store. */
export function remoteStoreContractSuite(name: string, place: () => Connect): void {
  const open = (connect: Connect): LoggedStore => {
    const connection = connect();
    const fatal = (error: Error): never => {
      throw error;
    };
    const limits = { cacheBytes: 0, bufferBytes: 1 << 20, resident: [] };
    const store = new LoggedStore({ connection, clock: systemClock, defer: setImmediate, fatal, ...limits });
    const close = store.close.bind(store);
    store.close = (done) => close((error) => void Promise.resolve(connection.close?.()).then(() => done(error)));
    store.start({ intervalMs: 50, undoRows: 3, clusterId: () => 'CID', isLeader: () => true });
    return store;
  };
  storeContractSuite(name, {
    fresh: () => {
      const connect = place();
      return { store: open(connect), reopen: async () => open(connect) };
    },
    cleanUp: () => {},
  });
}
