import { type Config, datanodeOptions, datanodeRules, surveySettings } from '@rfs/base/config';
import { checkMigration } from '@rfs/namenode/node/adoption';
import { CHECK, configure, NAMENODE, reasonOf, systemEnv } from '../../daemon/index.js';
import type { Command } from '../../terminal/index.js';
import { scopeOf } from '../namenode-scope.js';
import { progressEvery } from './import.js';
import { isReady, reportText, type SettingFinding } from './report.js';

/** `rfs adopt --check`. Its exit code is 1 if something stands in the way. */
export const check: Command = {
  async run(args, context) {
    const { terminal } = context;
    // Without rules, so that a setting that a daemon would refuse is a line of the report.
    const table = { ...datanodeOptions, ...CHECK.table };
    const configured = await configure({ ...CHECK, rules: [], table, scope: scopeOf }, args, context);
    if (typeof configured === 'number') return configured;
    const { config, switches } = configured;
    const env = await systemEnv(config, 'namenode');
    try {
      const progress = progressEvery(env.clock, (text) => terminal.err(`${text}\n`));
      const report = { ...(await checkMigration(config, env, progress)), settings: settingsOf(config) };
      const json = JSON.stringify({ isReady: isReady(report), ...report });
      terminal.out(`${switches.has('json') ? json : reportText(report)}\n`);
      return isReady(report) ? 0 : 1;
    } catch (error) {
      terminal.err(`rfs adopt: ${reasonOf(error, table, config)}\n`);
      return 1;
    } finally {
      env.flush();
    }
  },
};

function settingsOf(config: Config): SettingFinding[] {
  const refused = new Map<string, string[]>();
  for (const { options, check } of [...NAMENODE.rules, ...datanodeRules]) {
    const [why, keys] = [check(config), options.map(({ key }) => key)];
    if (why !== undefined) refused.set(`${why}.`, keys);
  }
  const { missing, needless, misspelt } = surveySettings(config);
  const refusedKeys = new Set([...refused.values()].flat());
  const ignored: (readonly [string, readonly string[]])[] = [
    ...missing,
    ['Not needed in rfs.', needless],
    ...Array.from(misspelt, ([key, meant]) => [`Unknown. Is ${meant} meant?`, [key]] as const),
  ];
  return [
    ...Array.from(refused, ([why, keys]): SettingFinding => ({ fate: 'refused', keys, why })),
    ...ignored.map(
      ([why, keys]): SettingFinding => ({ fate: 'ignored', keys: keys.filter((key) => !refusedKeys.has(key)), why }),
    ),
  ].filter(({ keys }) => keys.length > 0);
}
