import { type Aborted, abortCutover } from '@rfs/namenode/node/adoption';
import { ABORT, configure, reasonOf, systemEnv } from '../../daemon/index.js';
import type { Command } from '../../terminal/index.js';
import { scopeOf } from '../namenode-scope.js';

const RESULTS: Readonly<Record<Aborted, string>> = {
  'not-begun': "No cutover is unfinished, and nothing was changed. Apache's namenodes can start.",
  undone: "The cutover is aborted. Apache's images and edits are unchanged, and its namenodes can start.",
  exported:
    'The cutover is aborted. The journal nodes were already fenced, so Apache has a new image and an empty journal.\n' +
    "Start Apache's namenode here. Each other one first needs: hdfs namenode -bootstrapStandby -force",
};

/** `rfs adopt --abort` */
export const abort: Command = {
  async run(args, context) {
    const { terminal } = context;
    const configured = await configure({ ...ABORT, scope: scopeOf }, args, context);
    if (typeof configured === 'number') return configured;
    const { config, switches } = configured;
    const env = await systemEnv(config, 'namenode');
    try {
      const result = await abortCutover(config, env);
      terminal.out(`${switches.has('json') ? JSON.stringify({ result }) : RESULTS[result]}\n`);
      return 0;
    } catch (error) {
      terminal.err(`rfs adopt: ${reasonOf(error, ABORT.table, config)}\n`);
      return 1;
    } finally {
      env.flush();
    }
  },
};
