import type { Clock } from '@rfs/base/env';
import { grouped } from '@rfs/base/text';
import type { Command, NamenodeInvocation } from '@rfs/cli/contract';
import { configure, namenodeSettings, reasonOf, systemEnv } from '@rfs/cli/daemon';
import { adopt, type Progress, prepareAdoption } from '../cutover/index.js';

const PROGRESS_INTERVAL_MS = 2000;

const PREPARE = {
  name: 'adopt',
  switches: { json: 'print JSON' },
  usage: `$0 --prepare [options]

Imports the image and the edits of Apache's namenode while it runs. Each further run catches up with its edits, so that
"rfs namenode --adopt" has little left to do. Run it on the first namenode, as its user and with its settings.`,
};

/** `rfs adopt --prepare` */
export const prepare: Command = {
  async run(args, context) {
    const { terminal } = context;
    const settings = namenodeSettings(context.features);
    const configured = await configure({ ...PREPARE, ...settings }, args, context);
    if (typeof configured === 'number') return configured;
    const { config, switches } = configured;
    const env = await systemEnv(config, 'namenode', context.features);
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
      terminal.err(`rfs adopt: ${reasonOf(error, settings.table, config)}\n`);
      return 1;
    } finally {
      env.flush();
    }
  },
};

/** What `rfs namenode --adopt` does before it starts the namenode. The progress goes to the log. */
export function adoptBeforeStart({ config, env }: NamenodeInvocation): Promise<void> {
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
