import { basename, dirname, join } from 'node:path';
import { removedName, type StateEngine } from '../../consensus/state-transfer/index.js';
import { PreparedState, type StateMachine } from '../../namespace/index.js';
import { discardLmdbStore, type ExchangeableStore, LMDB_FILE, openLmdbStore } from '../../store/index.js';
import type { NamenodeEnv } from '../env.js';
import { inRedundantDirectories, type RedundantDirectories } from './directories/redundant-disk.js';
import { inspectStore } from './store-check.js';

/** The LMDB store under the namespace, as the code that installs snapshots uses it. */
export function lmdbEngine(
  store: ExchangeableStore,
  directories: RedundantDirectories,
  machine: StateMachine,
  replaced: (done: () => void) => void,
  env: NamenodeEnv,
): StateEngine {
  const { defer, log } = env;
  let removed = 0;
  const discard = (directory: string): void => {
    const aside = join(dirname(directory), removedName(++removed));
    discardLmdbStore(directory, aside, (error) => {
      if (error !== null) log.warn('the rest of an old state could not be removed', { directory: aside, error });
    });
  };
  return {
    fileName: LMDB_FILE,
    copy: (directory, done) => store.hotCopy(directory, done),
    inspect: (directory, done) => {
      void inspectStore(env, directory).then(done, done);
    },
    adopt: (directory, done) => {
      const other = openLmdbStore(directory);
      const prepared = new PreparedState(other, machine);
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
      inRedundantDirectories(directories, (mirror) => discard(join(mirror, basename(directory))));
    },
  };
}
