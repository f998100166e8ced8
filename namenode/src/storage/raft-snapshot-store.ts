import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { type RaftSnapshotStore, removedStateDirectoryName } from '../consensus/state-transfer/index.js';
import type { NamenodeEnv } from '../environment/index.js';
import { PreloadedNamespaceState, type StateMachine } from '../namespace/index.js';
import { discardLmdbStore, LMDB_FILE, openLmdbStore, type ReplaceableLmdbStore } from '../store/index.js';
import type { NameDirectories } from './directories/name-directories.js';
import { forEachRedundantDirectory } from './directories/redundant-disk.js';
import { readClosedStoreLogPosition } from './store-check.js';

/** The LMDB store under the namespace, as the code that installs snapshots uses it. */
export function lmdbRaftSnapshotStore(
  store: ReplaceableLmdbStore,
  directories: NameDirectories,
  machine: StateMachine,
  replaced: (done: () => void) => void,
  env: NamenodeEnv,
): RaftSnapshotStore {
  const { defer, log } = env;
  let removed = 0;
  const discard = (directory: string): void => {
    const removedPath = join(dirname(directory), removedStateDirectoryName(++removed));
    discardLmdbStore(directory, removedPath, (error) => {
      if (error !== null) log.warn('the rest of an old state could not be removed', { directory: removedPath, error });
    });
  };
  return {
    fileName: LMDB_FILE,
    copy: (directory, done) => {
      const copy = () => promisify(store.hotCopy.bind(store))(directory);
      void directories.reserve.withRoom(store.space.fileBytes, copy).then(() => done(null), done);
    },
    checkRoom: (bytes) => directories.reserve.checkRoom(bytes),
    inspect: (directory, done) => {
      void readClosedStoreLogPosition(env, directory).then(done, done);
    },
    adopt: (directory, done) => {
      const other = openLmdbStore(directory);
      const prepared = new PreloadedNamespaceState(other, machine);
      const prepare = (): void => {
        if (!prepared.step()) {
          defer(prepare);
          return;
        }
        store.exchange(other, (error) => {
          if (error === null) replaced(() => done(null));
          else done(error);
        });
        // All in the same iteration of the event loop: no read may see the rows of one state together with the in-memory data of the other.
        machine.reload(prepared);
      };
      prepare();
    },
    discard: (directory) => {
      discard(directory);
      // Snapshots for other members are only in the first directory.
      if (dirname(directory) !== directories.first) return;
      forEachRedundantDirectory(directories, (mirror) => discard(join(mirror, basename(directory))));
    },
  };
}
