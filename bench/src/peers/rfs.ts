import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BenchmarkedSystem, BenchmarkedSystemName, BenchmarkedSystemOptions } from './peer.js';
import { endProcess, runProgram } from './processes.js';

/** The root directory of the project. */
const THIS_CHECKOUT = resolve(import.meta.dirname, '../../..');
/** The rfs command of this checkout. */
export const RFS_PROGRAM_PATH = programIn(THIS_CHECKOUT);

function programIn(checkout: string): string {
  return resolve(checkout, 'tools/rfs/bin/rfs.js');
}

/** Flags for the Node.js process of every daemon, such as `--cpu-prof --cpu-prof-dir=DIRECTORY`. */
export function daemonNodeJsFlags(): string[] {
  return (process.env.RFS_NODE_FLAGS ?? '').split(' ').filter((flag) => flag !== '');
}

/** What `rfs up --json` prints. */
export interface RfsUpDescription {
  readonly hdfs: string;
  readonly webhdfs: string;
  readonly conf: string;
  /** Only with --secure. `directory` has the superuser's certificate. */
  readonly tls?: { readonly ca: string; readonly directory: string };
  readonly s3?: {
    readonly pid: number;
    readonly endpoint: string;
    readonly accessKey: string;
    readonly secretKey: string;
  };
  readonly namenodes: readonly {
    readonly id: string;
    readonly pid: number;
    readonly rpc: string;
    readonly http: string;
    readonly state: string;
    readonly nameservice?: string;
    readonly dir: string;
  }[];
  readonly datanodes: readonly {
    readonly pid: number;
    readonly data: string;
    readonly flight: string;
    readonly dir: string;
  }[];
}

/** How `rfs up` in `directory` describes its daemons now. Restarted daemons have new process ids. */
export function readClusterDescription(directory: string): RfsUpDescription {
  return JSON.parse(readFileSync(join(directory, 'cluster.json'), 'utf8')) as RfsUpDescription;
}

/** Starts rfs up. */
export async function startRfs(
  options: BenchmarkedSystemOptions,
  { name, checkout, nodeVersion }: BenchmarkedSystemName,
): Promise<BenchmarkedSystem> {
  const properties = Object.entries(options.properties).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
  const { directory, datanodes } = options;
  const args = ['--no-restart', '--dir', directory, '--datanodes', String(datanodes), ...properties];
  const node = nodeVersion === undefined ? undefined : await installNode(nodeVersion);
  const { description, stop } = await rfsUp(args, options.cores, checkout, node);
  return {
    name,
    rpc: description.hdfs.slice('hdfs://'.length),
    http: description.webhdfs,
    namenodePid: description.namenodes[0]?.pid as number,
    datanodePids: description.datanodes.map(({ pid }) => pid),
    datanodeAddresses: description.datanodes.map(({ data }) => data),
    conf: description.conf,
    stop,
  };
}

/** The beginning of a command line for the rfs of a peer. */
export async function rfsCommand({ checkout = THIS_CHECKOUT, nodeVersion }: BenchmarkedSystemName): Promise<string[]> {
  const node = nodeVersion === undefined ? process.execPath : await installNode(nodeVersion);
  return [node, ...daemonNodeJsFlags(), programIn(checkout)];
}

/** Downloads a version of Node.js into npm's cache, and returns the path of its binary. */
async function installNode(version: string): Promise<string> {
  const args = ['exec', '--yes', `--package=node@${version}`, '--', 'node', '--print', 'process.execPath'];
  return (await runProgram('npm', args)).trim();
}

/** Starts `rfs up` of a checkout on `cores`; resolves when it serves. */
export function rfsUp(
  args: readonly string[],
  cores: readonly number[],
  checkout = THIS_CHECKOUT,
  node = process.execPath,
): Promise<{ readonly description: RfsUpDescription; readonly pid: number; readonly stop: () => Promise<void> }> {
  const program = [node, ...daemonNodeJsFlags(), programIn(checkout), 'up', '--json', ...args];
  const child = spawn('taskset', ['-c', cores.join(','), ...program], {
    // The channel closes when this process ends for any reason, and then rfs up stops.
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  const pid = child.pid as number;
  return new Promise((resolveUp, reject) => {
    let output = '';
    child.once('exit', (code) => reject(new Error(`rfs up exited with ${code}`)));
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (!output.includes('\n')) return;
      const description = JSON.parse(output) as RfsUpDescription;
      resolveUp({ description, pid, stop: () => endProcess(pid) });
    });
  });
}
