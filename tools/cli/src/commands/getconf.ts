import { formatAddress } from '@rfs/base/address';
import { type Address, defineOption, hadoopDefault, types } from '@rfs/base/config';
import { defaultFsAuthority, internalNameservices, namenodesOf } from '@rfs/client/namenodes';
import type { Command, CommandContext } from '../contract/index.js';
import { type ClientConfig, clientConfig, type GenericOptions, takeGenericOptions } from '../hadoop/index.js';
import { reportCommandError, UsageError } from '../options/index.js';

/** The exit code of Hadoop's tools after a refusal or for wrong arguments: -1. */
const EXIT_REFUSED = 255;

interface Subcommand {
  readonly usage: string;
  readonly help: string;
  /** Returns the lines of the response. Throws UsageError when there is none. */
  lines(config: ClientConfig): readonly string[];
}

const SUBCOMMANDS: readonly Subcommand[] = [
  {
    usage: '-namenodes',
    help: 'gets list of namenodes in the cluster.',
    lines: ({ config }) => [
      namenodes({ config })
        .map(({ host }) => host)
        .join(' '),
    ],
  },
  { usage: '-secondaryNameNodes', help: 'prints an empty list: rfs does not use these nodes.', lines: () => [''] },
  { usage: '-backupNodes', help: 'prints an empty list: rfs does not use these nodes.', lines: () => [''] },
  {
    usage: '-journalNodes',
    help: 'gets list of journal nodes in the cluster, as dfs.namenode.shared.edits.dir names them.',
    lines: ({ config }) => {
      const listed = /^qjournal:\/\/([^/]+)/.exec(config.raw('dfs.namenode.shared.edits.dir') ?? '')?.[1] ?? '';
      const hosts = listed.split(/[;,]/).map((each) => each.trim().replace(/:\d+$/, ''));
      return [[...new Set(hosts)].join(' ')];
    },
  },
  {
    usage: '-includeFile',
    help: 'gets the include file path that defines the datanodes that can join the cluster.',
    lines: (config) => [valueIn(config, 'dfs.hosts')],
  },
  {
    usage: '-excludeFile',
    help: 'gets the exclude file path that defines the datanodes that need to decommissioned.',
    lines: (config) => [valueIn(config, 'dfs.hosts.exclude')],
  },
  {
    usage: '-nnRpcAddresses',
    help: 'gets the namenode rpc addresses',
    lines: ({ config }) => {
      const found = namenodes({ config });
      if (found.length === 0) throw new UsageError('Did not get namenode service rpc addresses.');
      return found.map(formatAddress);
    },
  },
];

const CONF_KEY = '-confKey';

/** `rfs getconf`: prints configuration values, with HDFS's options, output and exit codes. */
export const getconfCommand: Command = {
  async run(args, context) {
    const { terminal } = context;
    try {
      const generic = takeGenericOptions(args);
      const [name = '', ...words] = generic.rest.filter((word) => word !== '--json');
      if (['-h', '-help', '--help'].includes(name)) {
        terminal.out(usage());
        return 0;
      }
      const isKey = name.toLowerCase() === CONF_KEY.toLowerCase();
      const subcommand = SUBCOMMANDS.find((each) => each.usage.toLowerCase() === name.toLowerCase());
      if (subcommand === undefined && !isKey) {
        terminal.err(usage());
        return EXIT_REFUSED;
      }
      const lines =
        subcommand === undefined ? keyOf(words, generic, context) : about(subcommand, words, generic, context);
      const json = generic.json || args.includes('--json');
      terminal.out(json ? `${JSON.stringify(lines)}\n` : lines.map((line) => `${line}\n`).join(''));
      return 0;
    } catch (error) {
      if (!(error instanceof UsageError)) return reportCommandError('getconf', error, terminal);
      terminal.err(`${error.message}\n`);
      return EXIT_REFUSED;
    }
  },
};

function about(subcommand: Subcommand, words: readonly string[], generic: GenericOptions, context: CommandContext) {
  if (words.length > 0) throw new UsageError(`Did not expect argument: ${words[0]}`);
  return subcommand.lines(clientConfig(generic, context));
}

/** The value of any key, from the user's files or else from HDFS's default files. */
function keyOf(words: readonly string[], generic: GenericOptions, context: CommandContext): readonly string[] {
  const [key = ''] = words;
  if (words.length !== 1) throw new UsageError(`usage: ${CONF_KEY} [key]`);
  const own = clientConfig(generic, context);
  const text = hadoopDefault(key);
  if (own.config.raw(key) !== undefined || text?.includes('${') !== true) return [valueIn(own, key, text)];
  // Reading it as a setting replaces the variables in it.
  const option = defineOption({ key, type: types.stringSetting(), default: text, help: '' });
  return [valueIn(clientConfig(generic, context, { option }), key)];
}

function valueIn({ config }: ClientConfig, key: string, otherwise?: string): string {
  const value = config.raw(key) ?? otherwise;
  if (value === undefined) throw new UsageError(`Configuration ${key} is missing.`);
  return value.trim();
}

/** The namenodes of this cluster's nameservices, or the one of the default filesystem. */
function namenodes({ config }: Pick<ClientConfig, 'config'>): Address[] {
  const nameservices = internalNameservices(config);
  const own = defaultFsAuthority(config);
  const named = nameservices.length > 0 ? nameservices : own === '' ? [] : [own];
  return named.flatMap((nameservice) => namenodesOf(nameservice, config));
}

function usage(): string {
  const lines = [...SUBCOMMANDS, { usage: `${CONF_KEY} [key]`, help: 'gets a specific key from the configuration' }];
  return (
    'rfs getconf is utility for getting configuration information from the config file.\n\nrfs getconf \n' +
    lines.map(({ usage: each, help }) => `\t[${each}]\t\t\t${help}\n`).join('')
  );
}
