import { type Config, withoutPassword } from '@rfs/base/config';
import { LOCAL_STORE, migrateStore, type NamenodeEnv } from '@rfs/namenode/node';
import type { Terminal } from '../terminal/index.js';

const PROGRESS_INTERVAL_MS = 2000;

/** `rfs namenode --migrate-store TO`. Returns the exit code. */
export async function migrateStoreCommand(
  config: Config,
  env: NamenodeEnv,
  to: string,
  terminal: Terminal,
): Promise<number> {
  let shownMs = env.clock.monotonicMs();
  let total = 0;
  try {
    const { index, rows, hash } = await migrateStore(config, env, to, (phase, count) => {
      if (phase === 'copied') total = count;
      if (env.clock.monotonicMs() - shownMs < PROGRESS_INTERVAL_MS) return;
      shownMs = env.clock.monotonicMs();
      terminal.err(`${count} ${phase === 'copied' ? '' : `of ${total} `}rows ${phase}\n`);
    });
    terminal.out(
      `Copied ${rows} rows, up to log entry ${index}. Both stores have the state hash ${hash.toString(16)}.\n`,
    );
    terminal.out(
      to === LOCAL_STORE
        ? 'Do the same on the other namenodes. Then start all without rfs.store.\n'
        : `Now start all namenodes with rfs.store=${withoutPassword(to)}\n`,
    );
    return 0;
  } catch (error) {
    terminal.err(`rfs namenode: ${(error as Error).message}\n`);
    return 1;
  }
}
