import { parseArgs } from 'node:util';
import type { SimOptions } from './options.js';

export const HELP = `npm run sim -- [options]

Runs whole clusters in one process, with faults; the same seed does the same. Each seed draws its own
world: real or modelled datanodes, the machines, the kinds of faults and jobs, their rates, timeouts and sizes.

  --seed S     the first seed [1]
  --runs R     so many seeds, from the first on [1]
  --minutes M  instead of --runs: new seeds for so long, until one fails; the first is random without --seed
  --log        print the faults, and the logs of real datanodes and clients
  --world      print the world of each seed instead of running it
  --bug NAME   look for the planted bugs whose names contain this, or for "all": skip the seeds
               whose world lacks what the bug needs, and run up to R others

These replace what the seed draws:

  --real, --modelled  the product's datanodes and clients, or models of them
  --events N      events of a run, before all is left to become well again
  --faults MS     between two faults, on average; 0 for none
  --think MS      between two jobs of a client
  --namenodes N   the group has so many namenodes, and one more journal node
  --datanodes N   0 for files without blocks
  --racks N       the datanodes are spread over so many racks
  --workers N     the worker threads of each namenode
  --zones         clients make encryption zones
  --caches        clients make cache directives
  --retains       deleted entries are retained, and clients undelete them

No seed draws these:

  --nameservices N  a federation of so many groups, whose subtrees move
  --upgrades      the members are upgraded one by one
  --policies      the operator changes access policies
  --groups        most files are erasure-coded
  --ring          blocks are placed by consistent hashing
  --remote        the namespace is in a remote store
  --backups       namenodes take backups, and each is restored and checked
  --starts N      instead of a cluster: N starts of one datanode's real store, with an operator who makes mistakes
`;

/** The flags with a number, and the options that they set. */
const NUMBERS = {
  events: 'events',
  faults: 'faultMs',
  think: 'thinkMs',
  namenodes: 'namenodes',
  datanodes: 'datanodes',
  racks: 'racks',
  workers: 'workers',
  nameservices: 'nameservices',
  starts: 'starts',
} as const satisfies Record<string, keyof SimOptions>;
const SWITCHES = [
  'real',
  'zones',
  'caches',
  'retains',
  'upgrades',
  'policies',
  'groups',
  'ring',
  'remote',
  'backups',
] as const satisfies (keyof SimOptions)[];
const TEXTS = ['seed', 'runs', 'minutes', 'bug'] as const;
const MODES = ['log', 'world', 'help', 'modelled'] as const;

/** What `npm run sim` was asked to do. */
export interface SimCommand
  extends Partial<Record<(typeof TEXTS)[number], string>>,
    Partial<Record<(typeof MODES)[number], boolean>> {
  readonly options: Omit<SimOptions, 'seed'>;
}

/**
 * Throws an error that names the flag if one is unknown or has a bad value.
 * @param args by default those of this process
 */
export function parseCommandLine(args?: string[]): SimCommand {
  const ofType = (type: 'string' | 'boolean', names: readonly string[]) =>
    names.map((name) => [name, { type }] as const);
  const flags = [
    ...ofType('string', [...Object.keys(NUMBERS), ...TEXTS]),
    ...ofType('boolean', [...SWITCHES, ...MODES]),
  ];
  const { values } = parseArgs({ args, options: Object.fromEntries(flags) });
  for (const [one, other] of [
    ['real', 'modelled'],
    ['minutes', 'runs'],
    ['minutes', 'bug'],
    ...[...Object.keys(NUMBERS), ...SWITCHES]
      .filter((flag) => flag !== 'starts')
      .map((flag) => ['starts', flag] as const),
  ] as const)
    if (one in values && other in values) throw new Error(`--${one} and --${other} exclude each other`);
  for (const flag of [...Object.keys(NUMBERS), 'seed', 'runs'])
    if (!/^\d{1,15}$/.test(String(values[flag] ?? 0)))
      throw new Error(`--${flag} ${values[flag]} is not a whole number`);
  for (const flag of ['runs', 'starts', 'namenodes'])
    if (Number(values[flag]) === 0) throw new Error(`--${flag} 0 would run nothing`);
  const options = Object.fromEntries([
    ...Object.entries(NUMBERS).flatMap(([flag, option]) => (flag in values ? [[option, Number(values[flag])]] : [])),
    ...SWITCHES.filter((flag) => flag in values).map((flag) => [flag, true]),
    ...(values.modelled ? [['real', false]] : []),
  ]);
  return { ...values, options };
}

/** The command that repeats a run. */
export function commandOf(options: SimOptions): string {
  const numbers = Object.entries(NUMBERS).flatMap(([flag, option]) =>
    options[option] === undefined ? [] : `--${flag} ${options[option]}`,
  );
  const switches = SWITCHES.filter((flag) => options[flag]).map((flag) => `--${flag}`);
  return [
    `npm run sim -- --seed ${options.seed}`,
    ...(options.real === false ? ['--modelled'] : []),
    ...numbers,
    ...switches,
  ].join(' ');
}
