import { spawn } from 'node:child_process';
import { accessSync, constants, existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { remoteStoreWarning } from '@rfs/base/config';
import { systemClock, systemRandom } from '@rfs/base/system';
import yargs from 'yargs';
import {
  countNameservicesIn,
  countSpareNamenodesIn,
  LocalCluster,
  type LocalClusterDescription,
  removeDirectory,
  wasCreatedSecure,
} from '../cluster/index.js';
import type { Command, CommandContext } from '../contract/index.js';
import { notifyLauncherOfStart } from '../daemon/index.js';
import {
  parseOptions,
  parsePropertyArguments,
  reportCommandError,
  UsageError,
  unwrapParagraphs,
} from '../options/index.js';
import { trustedLines } from '../terminal/index.js';

interface UpOptions {
  readonly dir?: string | undefined;
  readonly nameservices: number;
  readonly namenodes: string;
  readonly spares: number;
  readonly datanodes: number;
  readonly store?: string | undefined;
  readonly hosts: boolean;
  readonly flight: boolean;
  readonly secure: boolean;
  readonly kms: boolean;
  readonly s3: boolean;
  readonly archive: boolean;
  readonly shortCircuit: boolean;
  readonly port?: number | undefined;
  readonly httpPort?: number | undefined;
  readonly restart: boolean;
  readonly json: boolean;
  readonly properties: Readonly<Record<string, string>>;
  /** A command to run on the cluster. The cluster stops when the command ends. */
  readonly program: readonly string[];
}

/** The values of --namenodes. */
const NAMENODES = {
  '1': { namenodes: 1, journals: 0 },
  '3': { namenodes: 3, journals: 0 },
  '2+1': { namenodes: 2, journals: 1 },
};

const USAGE = `$0 [options] [-- command...]

Runs a complete cluster on this machine until Ctrl-C, or until the command exits.`;

/** `rfs up`: runs a whole cluster of child processes on loopback addresses. */
export const upCommand: Command = {
  async run(args, context) {
    const options = await parse(args, context);
    if (typeof options === 'number') return options;
    return runCluster(options, context);
  },
};

async function parse(args: readonly string[], { terminal }: CommandContext): Promise<UpOptions | number> {
  const parser = yargs([])
    .usage(unwrapParagraphs(USAGE))
    .option('dir', {
      type: 'string',
      describe: 'Data directory (default: a temporary directory that is removed on exit)',
    })
    .option('namenodes', {
      type: 'string',
      default: '1',
      choices: Object.keys(NAMENODES),
      describe: 'Number of namenodes; 2+1 means two and a journal node',
    })
    .option('nameservices', {
      type: 'number',
      default: 1,
      describe: 'Number of nameservices that partition the namespace; remembered in --dir',
    })
    .option('spares', { type: 'number', default: 0, describe: 'Number of spare namenodes, which replace dead ones' })
    .option('datanodes', { type: 'number', default: 1, describe: 'Number of datanodes' })
    .option('store', {
      type: 'string',
      describe: 'Store the namespace at this postgres:// (beta) or tikv:// (experimental) URL; required at every start',
    })
    .option('hosts', { type: 'boolean', default: false, describe: 'Give each datanode its own loopback address' })
    .option('flight', {
      type: 'boolean',
      default: true,
      describe: 'Serve Arrow Flight (beta); disable with --no-flight',
    })
    .option('secure', {
      type: 'boolean',
      default: false,
      describe: 'Require authentication and encrypt all connections; remembered in --dir',
    })
    .option('archive', {
      type: 'boolean',
      default: false,
      describe: 'Add an ARCHIVE disk to each datanode; remembered in --dir',
    })
    .option('kms', { type: 'boolean', default: false, describe: 'Run a KMS for encryption zones; remembered in --dir' })
    .option('s3', {
      type: 'boolean',
      default: false,
      describe: 'Run an S3 gateway and create an access key; remembered in --dir',
    })
    .option('short-circuit', {
      type: 'boolean',
      default: false,
      describe: "Enable short-circuit reads for Hadoop's clients, which need libhadoop.so",
    })
    .option('port', { type: 'number', describe: "The namenode's RPC port (default: any free port)" })
    .option('http-port', { type: 'number', describe: "The namenode's HTTP port (default: any free port)" })
    .option('restart', { type: 'boolean', default: true, describe: 'Restart a daemon one second after it exits' })
    .option('json', { type: 'boolean', default: false, describe: 'Print one line of JSON when ready' })
    .option('D', { type: 'string', array: true, nargs: 1, describe: 'Set a property for all daemons: -D name=value' })
    .parserConfiguration({ 'populate--': true });
  const found = await parseOptions('rfs up', parser, args, terminal);
  if (typeof found === 'number') return found;
  try {
    if (!Number.isInteger(found.datanodes) || found.datanodes < 0) throw new UsageError('--datanodes must be a number');
    if (!Number.isInteger(found.spares) || found.spares < 0) throw new UsageError('--spares must be a number');
    if (!Number.isInteger(found.nameservices) || found.nameservices < 1)
      throw new UsageError('--nameservices must be 1 or more');
    const program = ((found as Record<string, unknown>)['--'] as string[] | undefined) ?? [];
    return {
      ...found,
      shortCircuit: found['short-circuit'],
      properties: parsePropertyArguments(found.D ?? []),
      program,
    };
  } catch (error) {
    return reportCommandError('rfs up', error, terminal);
  }
}

async function runCluster(options: UpOptions, context: CommandContext): Promise<number> {
  const { terminal, environment } = context;
  const stopRequested = stopSignal();
  const startedMs = systemClock.monotonicMs();
  const directory = chooseDirectory(options, context);
  let cluster: LocalCluster | undefined;
  try {
    const warning = remoteStoreWarning(options.store ?? '');
    if (warning !== undefined) terminal.err(`rfs up: ${warning}\n`);
    cluster = await prepareCluster(directory, options, context);
    const ready = await Promise.race([cluster.start().then(() => true), stopRequested.then(() => false)]);
    if (!ready) return 0;
    const description = cluster.describe();
    if (options.json) terminal.out(`${JSON.stringify(description)}\n`);
    else if (options.program.length === 0) {
      // npx starts programs of a clone, which are not in the user's PATH.
      const rfs = environment.npm_command === 'exec' ? 'npx rfs' : 'rfs';
      terminal.out(trustedLines(startupBanner(description, systemClock.monotonicMs() - startedMs, rfs)));
    }
    notifyLauncherOfStart();
    if (options.program.length > 0) return await runProgram(options.program, description, context, stopRequested);
    await stopRequested;
    return 0;
  } catch (error) {
    terminal.err(trustedLines(`rfs up: ${(error as Error).message}\n`));
    return 1;
  } finally {
    await cluster?.stop();
    if (options.dir === undefined) removeDirectory(directory);
    if (process.connected) process.disconnect?.();
  }
}

function prepareCluster(
  directory: string,
  options: UpOptions,
  { terminal, environment }: CommandContext,
): Promise<LocalCluster> {
  return LocalCluster.prepare(
    {
      directory,
      nameservices: Math.max(options.nameservices, countNameservicesIn(directory)),
      namenodes: NAMENODES[options.namenodes as keyof typeof NAMENODES],
      spares: Math.max(options.spares, countSpareNamenodesIn(directory)),
      datanodes: options.datanodes,
      ownHosts: options.hosts,
      flight: options.flight,
      secure: options.secure || wasCreatedSecure(directory),
      archive: options.archive || existsSync(join(directory, 'datanode1', 'archive')),
      kms: options.kms || existsSync(join(directory, 'kms')),
      s3: options.s3 || existsSync(join(directory, 's3')),
      shortCircuit: options.shortCircuit,
      properties: options.properties,
    },
    {
      ...(options.port === undefined ? {} : { rpc: options.port }),
      ...(options.httpPort === undefined ? {} : { http: options.httpPort }),
    },
    options.restart,
    {
      clock: systemClock,
      random: systemRandom(),
      // The store URL is passed in the environment, not in the configuration files, because it may contain a password.
      environment: { ...environment, ...(options.store && { RFS_STORE: options.store }) },
      died: (id, how) => terminal.err(trustedLines(`${id} ${how}\n`)),
      warn: (text) => terminal.err(trustedLines(`rfs up: ${text}\n`)),
    },
  );
}

function chooseDirectory(options: UpOptions, context: CommandContext): string {
  if (options.dir === undefined) return mkdtempSync(join(tmpdir(), 'rfs-'));
  const directory = resolve(context.workingDirectory, options.dir);
  try {
    mkdirSync(directory, { recursive: true });
    accessSync(directory, constants.W_OK);
  } catch (error) {
    throw new UsageError(`--dir: ${(error as Error).message}`);
  }
  return directory;
}

/**
 * Resolves at the first SIGINT or SIGTERM, or when a parent with a channel to this process exits. Later signals have no
 * effect, because the cluster is already stopping.
 */
function stopSignal(): Promise<void> {
  return new Promise((resolve) => {
    process.on('SIGINT', resolve);
    process.on('SIGTERM', resolve);
    process.on('disconnect', resolve);
    // The parent may have exited while this program was loading.
    if (process.connected === false) resolve();
  });
}

/** Runs a command that finds the cluster through HADOOP_CONF_DIR, and rfs in its PATH. Returns its exit code. */
function runProgram(
  parsed: readonly string[],
  description: LocalClusterDescription,
  { environment, workingDirectory, terminal }: CommandContext,
  stopRequested: Promise<void>,
): Promise<number> {
  const programs = [
    join(workingDirectory, 'node_modules', '.bin'),
    dirname(fileURLToPath(new URL('../../../rfs/bin/rfs.js', import.meta.url))),
  ];
  const child = spawn(parsed[0] as string, parsed.slice(1), {
    stdio: 'inherit',
    env: {
      ...environment,
      HADOOP_CONF_DIR: description.conf,
      ...(description.tls && { RFS_TLS_DIRECTORY: description.tls.directory }),
      ...awsVariables(description),
      PATH: [...programs, environment.PATH ?? ''].join(delimiter),
    },
  });
  void stopRequested.then(() => child.kill('SIGTERM'));
  return new Promise((resolve) => {
    child.once('error', (error) => {
      terminal.err(`rfs up: ${parsed[0]}: ${error.message}\n`);
      resolve(127);
    });
    child.once('exit', (code, signal) => resolve(signal === null ? (code ?? 1) : 1));
  });
}

/** What the SDKs and tools of AWS need to use the cluster's S3 gateway. */
function awsVariables({ s3, tls }: LocalClusterDescription): Record<string, string | undefined> {
  if (s3 === undefined) return {};
  return {
    AWS_ENDPOINT_URL: s3.endpoint,
    ...(s3.accessKey !== undefined && { AWS_ACCESS_KEY_ID: s3.accessKey, AWS_SECRET_ACCESS_KEY: s3.secretKey }),
    ...(tls && { AWS_CA_BUNDLE: tls.ca }),
  };
}

/** @param rfs how the user starts this program */
function startupBanner(description: LocalClusterDescription, tookMs: number, rfs: string): string {
  const { hdfs, webhdfs, conf, tls, kms, s3, namenodes, datanodes } = description;
  const aws = Object.entries(awsVariables(description)).map(([name, value]) => `  export ${name}=${value}\n`);
  const overS3 = s3 ? `\nOver S3, each top-level directory is a bucket:\n\n${aws.join('')}  aws s3 ls\n` : '';
  const names = new Set(namenodes.flatMap(({ nameservice }) => nameservice ?? []));
  const groups = [...names].map((name) => {
    const members = namenodes.filter(({ nameservice }) => nameservice === name);
    return `\n  ${name.padEnd(13)}  ${members.map(({ id, rpc }) => `${id} ${rpc}`).join(', ')}`;
  });
  const move =
    names.size === 0
      ? ''
      : `  ${rfs} fs -mkdir /logs && ${rfs} federation move /logs ns2\n  ${rfs} federation status\n`;
  const login = tls ? '' : `?user.name=${encodeURIComponent(userInfo().username)}`;
  const administrator = tls ? `  export RFS_TLS_DIRECTORY=${tls.directory}\n` : '';
  const users = tls
    ? `
The certificate in RFS_TLS_DIRECTORY authenticates you as the administrator. Other users need a token:

  ${rfs} token create alice
  ${rfs} token show alice.token --url     # for the console, and for curl --cacert ${tls.ca}
`
    : '';
  return `rfs is up after ${(tookMs / 1000).toFixed(1)} s: ${counted(namenodes.length, 'namenode')}, ${counted(datanodes.length, 'datanode')}

  file system    ${hdfs}
  console        ${webhdfs}/${login}
  configuration  ${conf}${kms ? `\n  KMS            ${kms.uri}` : ''}${s3 ? `\n  S3             ${s3.endpoint}` : ''}${groups.join('')}

Try, in another terminal:

  export HADOOP_CONF_DIR=${conf}
${administrator}  ${rfs} fs -put /etc/hosts /
  ${rfs} fs -ls /
  ${rfs} dfsadmin -report
${move}${overS3}${users}
Press Ctrl-C to stop the cluster.
`;
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}
