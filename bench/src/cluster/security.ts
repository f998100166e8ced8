import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { requireAddress } from '@rfs/base/address';
import { clientOptions, loadConfig, readConfigDirectory } from '@rfs/base/config';
import { FailureError, isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { Credentials, callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { summarizeLatencies } from '../load/index.js';
import { option, parseOptions } from '../options/index.js';
import { cpuMs, measureEachSystem, runProgram, SERVER_AND_LOAD_CORES, sleep } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * What does Kerberos cost? Metadata calls at each level of protection, beside the insecure cluster, and the latency of one client
 * while others log in all the time. The load is rfs's own client, and all processes may use both cores. Run it in the root of the project.
 */
const SECURE = join(import.meta.dirname, '../../../tools/testing/compat/secure.sh');
const PROTECTIONS = ['authentication', 'integrity', 'privacy'];
const CONNECTIONS = 4;
const CALLS_IN_FLIGHT = 16;
const MAX_OPEN_LOGINS = 200;
const random = systemRandom();

const options = parseOptions({
  peers: option.list('apache,rfs', String),
  /** How long each figure is measured, after a warm-up of the same length. */
  seconds: option.number(5),
  logins: option.number(1000),
  /** These make the program one of its own child processes. The library reads its environment only once. */
  task: option.optional(),
  rpc: option.text(''),
  conf: option.text(''),
  protection: option.text('authentication'),
  pid: option.number(0, 0),
});
const lastsMs = options.seconds * 1000;
const TASKS: Record<string, () => Promise<string[]>> = { calls, logins, latency };

if (options.task === undefined) await main();
else process.stdout.write(JSON.stringify(await TASKS[options.task]?.()));

async function main(): Promise<void> {
  const rates = [['getFileInfo', 'calls/s', 'server CPU µs/call']];
  const floods = [['logins', 'logins/s', 'server CPU µs/login', 'other client p50 ms', 'p99 ms', 'longest ms']];
  for (const name of options.peers) {
    await measureEachSystem(
      { peers: [name], datanodes: 1, properties: {}, cores: SERVER_AND_LOAD_CORES },
      async ({ rpc, conf, namenodePid }) => {
        rates.push([`${name} open`, ...(await child('calls', { rpc, conf, pid: `${namenodePid}` }))]);
      },
    );
    const directory = mkdtempSync(join(tmpdir(), 'rfs-bench-secure-'));
    try {
      const line = await runProgram(SECURE, ['up', name, directory, '1', `hadoop.rpc.protection=${PROTECTIONS}`]);
      const [, pid = ''] = readFileSync(join(directory, 'pids'), 'utf8').split('\n');
      const cluster = { rpc: /hdfs:\/\/(\S+)/.exec(line)?.[1] ?? '', conf: join(directory, 'conf'), pid };
      process.env.KRB5_CONFIG = join(directory, 'krb5.conf');
      process.env.KRB5CCNAME = `FILE:${directory}/tickets`;
      await runProgram('kinit', ['-kt', join(directory, 'alice.keytab'), 'alice']);
      for (const protection of PROTECTIONS)
        rates.push([`${name} ${protection}`, ...(await child('calls', { ...cluster, protection }))]);
      floods.push([name, ...(await Promise.all([child('logins', cluster), child('latency', cluster)])).flat()]);
    } finally {
      await runProgram(SECURE, ['down', directory]);
      rmSync(directory, { recursive: true, force: true });
    }
  }
  process.stdout.write(markdownTable(rates) + markdownTable(floods));
}

async function child(task: string, settings: Readonly<Record<string, string>>): Promise<string[]> {
  const all = { task, seconds: options.seconds, logins: options.logins, ...settings };
  const args = Object.entries(all).map(([name, value]) => `--${name}=${value}`);
  return JSON.parse(await runProgram(process.execPath, [import.meta.filename, ...args])) as string[];
}

/** Returns a function that opens a connection. */
function connector(): () => ReconnectingRpcClient {
  const { username } = userInfo();
  const sources = {
    xml: readConfigDirectory(options.conf),
    properties: { 'hadoop.rpc.protection': options.protection },
  };
  const credentials = Credentials.ofClient(
    loadConfig(clientOptions, { ...sources, system: { 'user.name': username } }),
  );
  const settings = {
    ...requireAddress(options.rpc),
    user: credentials.user ?? username,
    credentials,
    protocol: protocols.client,
  };
  return () => new ReconnectingRpcClient({ ...settings, identity: new RpcClientIdentity(random), clock: systemClock });
}

async function getStatus(client: ReconnectingRpcClient): Promise<void> {
  const response = await callAsync(client, protocols.client, 'getFileInfo', { src: '/' });
  if (isFailure(response)) throw new FailureError(response);
}

/** Runs `work` twice, which returns how much it has done until the given time. Returns the rate and the server's cost of the second run. */
async function measure(work: (untilMs: number) => Promise<number>): Promise<string[]> {
  await work(performance.now() + lastsMs);
  const [startMs, usedMs] = [performance.now(), cpuMs(options.pid)];
  const count = await work(startMs + lastsMs);
  const serverUs = (cpuMs(options.pid) - usedMs) * 1000;
  return [((count * 1000) / (performance.now() - startMs)).toFixed(0), (serverUs / count).toFixed(1)];
}

async function calls(): Promise<string[]> {
  const clients = Array.from({ length: CONNECTIONS }, connector());
  const cells = await measure(async (untilMs) => {
    let count = 0;
    const lane = async (client: ReconnectingRpcClient): Promise<void> => {
      for (; performance.now() < untilMs; count++) await getStatus(client);
    };
    await Promise.all(clients.flatMap((client) => Array.from({ length: CALLS_IN_FLIGHT }, () => lane(client))));
    return count;
  });
  for (const client of clients) client.close();
  return cells;
}

function logins(): Promise<string[]> {
  const connect = connector();
  return measure(async (untilMs) => {
    const startMs = performance.now();
    const open = new Set<Promise<unknown>>();
    let begun = 0;
    for (; performance.now() < untilMs; await sleep(1)) {
      const due = ((performance.now() - startMs) * options.logins) / 1000;
      for (; begun < due && open.size < MAX_OPEN_LOGINS; begun++) {
        const client = connect();
        const login: Promise<unknown> = getStatus(client).then(() => open.delete(login) && client.close());
        open.add(login);
      }
    }
    await Promise.all(open);
    return begun;
  });
}

async function latency(): Promise<string[]> {
  const client = connector()();
  await getStatus(client);
  await sleep(lastsMs);
  const takenMs: number[] = [];
  for (const untilMs = performance.now() + lastsMs; performance.now() < untilMs; await sleep(2)) {
    const startMs = performance.now();
    await getStatus(client);
    takenMs.push(performance.now() - startMs);
  }
  client.close();
  const { p50Ms, p99Ms, maxMs } = summarizeLatencies([Float64Array.from(takenMs)], 0);
  return [p50Ms, p99Ms, maxMs].map((ms) => ms.toFixed(1));
}
