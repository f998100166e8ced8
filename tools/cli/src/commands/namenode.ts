import { fileURLToPath } from 'node:url';
import { withFlight } from '@rfs/flight/listener';
import { type NamenodeEnv, startJournalNode, startNamenode } from '@rfs/namenode/node';
import { type Configured, configure, NAMENODE, reasonOf, runInForeground, systemEnv } from '../daemon/index.js';
import { refuse, UsageError } from '../options/index.js';
import type { Command } from '../terminal/index.js';
import { spawnBalancer } from './balancer/background.js';
import { exportCommand } from './export-namespace.js';
import { migrateStoreCommand } from './migrate-store.js';
import { scopeOf } from './namenode-scope.js';

const PROGRAM = fileURLToPath(new URL('../../bin/rfs.js', import.meta.url));
/** The web page for administering the cluster, as its build creates it. */
const CONSOLE = fileURLToPath(new URL('../../../console/dist/web', import.meta.url));

const TABLE = NAMENODE.table;
const EXPORT_OPTIONS = ['force', 'dry-run', 'json', 'layout'];
/** These run instead of the namenode. */
const OFFLINE_TASKS = ['export', 'migrate-store'];
const START_OPTIONS = ['adopt', 'bootstrap'];

/** `hdfs namenode -format` is the first command that an operator of HDFS tries. */
const NO_FORMAT =
  'There is no -format. A single namenode creates a new filesystem when it starts with an empty directory. ' +
  'Of several namenodes, start one with --bootstrap the first time.';

/** `rfs namenode`: runs one namenode in the foreground. */
export const namenode: Command = {
  async run(args, context) {
    if (args.includes('-format')) return refuse('rfs namenode', new UsageError(NO_FORMAT), context.terminal);
    const configured = await configure({ ...NAMENODE, scope: scopeOf }, args, context);
    if (typeof configured === 'number') return configured;
    const { config, reread, switches, parameters } = configured;
    const conflict = conflictIn(configured);
    if (conflict !== undefined) return refuse('rfs namenode', new UsageError(conflict), context.terminal);
    const system = await systemEnv(config, 'namenode');
    const runBalancer: NamenodeEnv['runBalancer'] = (authority, threshold, listener) =>
      spawnBalancer(PROGRAM, config, authority, threshold, listener);
    const env = { ...system, reread, runBalancer, consoleDirectory: CONSOLE };
    const newStore = parameters['migrate-store'];
    if (newStore !== undefined) return migrateStoreCommand(config, env, newStore, context.terminal);
    if (switches.has('export')) return exportCommand(config, env, switches, parameters.layout, context.terminal);
    const refusal = (error: unknown): string => `rfs namenode: ${reasonOf(error, TABLE, config)}`;
    try {
      if (switches.has('adopt')) await (await import('./adopt/index.js')).adoptBeforeStart(config, system);
    } catch (error) {
      env.flush();
      context.terminal.err(`${refusal(error)}\n`);
      return 1;
    }
    const start = (_end: unknown, roleChanged: () => void) =>
      config.get(TABLE.role) === 'journal'
        ? startJournalNode(config, env)
        : withFlight(config, env.log, () => startNamenode(config, { ...env, roleChanged }, switches.has('bootstrap')));
    const code = await runInForeground(start, refusal, env.clock, context.terminal);
    await env.tracer?.close();
    env.flush();
    env.endIfHeld();
    return code;
  },
};

/** Names an option that would be ignored because of the others. */
function conflictIn({ switches, parameters }: Configured): string | undefined {
  const isGiven = (name: string): boolean => switches.has(name) || parameters[name] !== undefined;
  const [first, second] = [...OFFLINE_TASKS, ...START_OPTIONS].filter(isGiven);
  if (second !== undefined && OFFLINE_TASKS.some(isGiven)) return `--${first} cannot be combined with --${second}`;
  const misplaced = isGiven('export') ? undefined : EXPORT_OPTIONS.find(isGiven);
  return misplaced && `--${misplaced} needs --export`;
}

/** `rfs journalnode`: a namenode that only votes and keeps the journal. */
export const journalnode: Command = {
  run: (args, context) => namenode.run(['--role', 'journal', ...args], context),
};
