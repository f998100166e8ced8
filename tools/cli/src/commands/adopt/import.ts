import type { Config } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { grouped } from '@rfs/base/text';
import { adopt, type Progress, prepareAdoption } from '@rfs/namenode/node/adoption';
import { configure, type Env, PREPARE, reasonOf, systemEnv } from '../../daemon/index.js';
import type { Command } from '../../terminal/index.js';
import { scopeOf } from '../namenode-scope.js';

const PROGRESS_INTERVAL_MS = 2000;

/** `rfs adopt --prepare` */
export const prepare: Command = {
  async run(args, context) {
    const { terminal } = context;
    const configured = await configure({ ...PREPARE, scope: scopeOf }, args, context);
    if (typeof configured === 'number') return configured;
    const { config, switches } = configured;
    const env = await systemEnv(config, 'namenode');
    try {
      const report = progressEvery(env.clock, (text) => terminal.err(`${text}\n`));
      const done = await prepareAdoption(config, env, report);
      const lines = [
        ...(done.image === undefined ? [] : [`Imported ${done.image}.`]),
        `Applied ${grouped(done.edits)} edits. rfs has everything up to transaction ${done.txid}.`,
        "Repeat this shortly before the cutover. Then stop Apache's namenodes, and start: rfs namenode --adopt",
      ];
      terminal.out(`${switches.has('json') ? JSON.stringify(done) : lines.join('\n')}\n`);
      return 0;
    } catch (error) {
      terminal.err(`rfs adopt: ${reasonOf(error, PREPARE.table, config)}\n`);
      return 1;
    } finally {
      env.flush();
    }
  },
};

/** What `rfs namenode --adopt` does before it starts the namenode. The progress goes to the log. */
export function adoptBeforeStart(config: Config, env: Env): Promise<void> {
  const report = progressEvery(env.clock, (text) => {
    env.log.info(text);
    env.flush();
  });
  return adopt(config, env, report);
}

export function progressEvery(clock: Clock, show: (text: string) => void): (progress: Progress) => void {
  let shownMs = clock.monotonicMs();
  return ({ phase, done, total }) => {
    if (clock.monotonicMs() - shownMs < PROGRESS_INTERVAL_MS) return;
    shownMs = clock.monotonicMs();
    show(`imported ${grouped(done)}${total === undefined ? '' : ` of ${grouped(total)}`} ${phase}`);
  };
}
