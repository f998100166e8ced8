import { redactUrlPassword } from '@rfs/base/config';
import type { NamenodeInvocation } from '@rfs/cli/contract';
import { LOCAL_STORE_KEYWORD, migrateStore } from '@rfs/namenode/offline';

const PROGRESS_INTERVAL_MS = 2000;

/** `rfs namenode --migrate-store TO`. Returns the exit code. */
export async function migrateStoreCommand({ config, env, parameters, terminal }: NamenodeInvocation): Promise<number> {
  const to = parameters['migrate-store'] as string;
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
      to === LOCAL_STORE_KEYWORD
        ? 'Do the same on the other namenodes. Then start all without rfs.store.\n'
        : `Now start all namenodes with rfs.store=${redactUrlPassword(to)}\n`,
    );
    return 0;
  } catch (error) {
    terminal.err(`rfs namenode: ${(error as Error).message}\n`);
    return 1;
  }
}
