import { fetchConsoleApiJson } from '@rfs/client/http';
import type { TopActivityReport } from '@rfs/namenode/endpoints';
import yargs from 'yargs';
import { takeGenericOptions } from '../hadoop/index.js';
import { createCommand, parseOptions, UsageError, unwrapParagraphs } from '../options/index.js';
import { formatTableLines } from '../text/index.js';
import { DfsAdminClient } from './dfsadmin/index.js';

const USAGE = `$0 [options]

Shows the busiest users, jobs, operations and directories of all namenodes. Under load the numbers are sampled.
"rfs throttle" limits a user's request rate.`;

/** `rfs top`: shows the busiest users, operations, jobs and directories of the last minutes. */
export const topCommand = createCommand('rfs top', async (args, context) => {
  const { terminal } = context;
  const generic = takeGenericOptions(args);
  const parser = yargs([])
    .usage(unwrapParagraphs(USAGE))
    .option('minutes', {
      type: 'number',
      default: 5,
      describe: 'Length of the time window in minutes, from 1 to 25',
    })
    .option('json', { type: 'boolean', describe: 'Print JSON' })
    .strict()
    .wrap(100);
  const found = await parseOptions('rfs top', parser, generic.rest, terminal);
  if (typeof found === 'number') return found;
  if (!Number.isInteger(found.minutes)) throw new UsageError('--minutes must be an integer');
  const { web } = new DfsAdminClient(generic, context);
  const busiest = (await fetchConsoleApiJson(web, `/api/v1/busiest?minutes=${found.minutes}`)) as TopActivityReport;
  terminal.out(generic.json || found.json ? `${JSON.stringify(busiest)}\n` : formatBusiest(busiest));
  for (const address of busiest.unreachable) {
    terminal.err(`rfs top: the namenode at ${address} does not respond, so its calls are not counted\n`);
  }
  return 0;
});

function formatBusiest({ users, jobs, operations, directories, throttles }: TopActivityReport): string {
  const rateOf = (name: string) => throttles.find(({ user }) => user === name)?.callsPerSecond;
  const tables = [
    [
      ['USER', 'CALLS', 'MOSTLY', 'THROTTLED TO CALLS/S'],
      ...users.map((user) => [printable(user.name), user.count, user.operations[0]?.name, rateOf(user.name)]),
    ],
    [['JOB', 'CALLS'], ...jobs.map(({ name, count }) => [printable(name), count])],
    [['OPERATION', 'CALLS'], ...operations.map(({ name, count }) => [name, count])],
    [['DIRECTORY', 'CALLS'], ...directories.map(({ path, count }) => [printable(path), count])],
  ];
  const texts = tables.filter((rows) => rows.length > 1).map((rows) => `${formatTableLines(rows).join('\n')}\n`);
  return texts.join('\n') || 'No calls.\n';
}

/**
 * Sanitizes a name for the terminal. Any client can choose these names, and must not be able to inject control
 * sequences.
 */
function printable(name: string): string {
  return name.replace(/\p{Cc}/gu, '?');
}
