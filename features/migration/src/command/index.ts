import { DfsAdminClient } from '@rfs/cli/commands/dfsadmin';
import type { Command } from '@rfs/cli/contract';
import { takeGenericOptions } from '@rfs/cli/hadoop';
import { parseOptions, UsageError, unwrapParagraphs } from '@rfs/cli/options';
import { trustedLines } from '@rfs/cli/terminal';
import yargs from 'yargs';
import { adoptAbortCommand } from './abort.js';
import { adoptCheckCommand } from './check.js';
import { adoptPrepareCommand } from './import.js';
import { describeTrialPeriod, finalizeTrialPeriod } from './trial.js';

const USAGE = `$0 --check | --prepare | --abort [options]
  $0 [--finalize [--force]]

Migrates a cluster from Apache HDFS (docs/migrate/from-hdfs.md). On the machine of Apache's namenode, --check is a dry run,
--prepare imports while Apache runs, and --abort undoes an unfinished cutover. Each has its own --help. The cutover is
"rfs namenode --adopt".

After the cutover, without options, it shows whether the migration is still in its trial period, and the space retained for a rollback.`;

/** `rfs adopt` */
export const adoptCommand: Command = {
  async run(words, context) {
    for (const [flag, command] of Object.entries({
      '--check': adoptCheckCommand,
      '--prepare': adoptPrepareCommand,
      '--abort': adoptAbortCommand,
    })) {
      if (words.includes(flag)) return command.run(words.toSpliced(words.indexOf(flag), 1), context);
    }
    const { terminal } = context;
    const generic = takeGenericOptions(words);
    const parser = yargs([])
      .usage(unwrapParagraphs(USAGE))
      .demandCommand(0, 0)
      .option('finalize', {
        type: 'boolean',
        describe: 'end the trial period, and let the datanodes empty their trash',
      })
      .option('force', { type: 'boolean', describe: 'with --finalize: proceed even if blocks are missing' })
      .option('json', { type: 'boolean', describe: 'print JSON' });
    const found = await parseOptions('rfs adopt', parser, generic.rest, terminal);
    if (typeof found === 'number') return found;
    if (found.force && !found.finalize) throw new UsageError('--force needs --finalize');
    const json = generic.json || found.json === true;
    const admin = new DfsAdminClient(generic, context);
    try {
      const text = found.finalize
        ? await finalizeTrialPeriod(admin, found.force === true, json)
        : await describeTrialPeriod(admin, json);
      terminal.out(trustedLines(`${text}\n`));
      return 0;
    } finally {
      admin.close();
    }
  },
};
