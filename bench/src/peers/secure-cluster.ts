import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BenchmarkedSystem, BenchmarkedSystemOptions } from './peer.js';
import { runProgram } from './processes.js';

const PROJECT = resolve(import.meta.dirname, '../../..');
const SCRIPT = join(PROJECT, 'tools/testing/compat/secure.sh');

/** Starts `apache` or `rfs` with Kerberos and HTTPS, and gets a delegation token of the superuser. Needs Debian's KDC. */
export async function startSecureCluster(
  { directory, datanodes, properties, cores }: BenchmarkedSystemOptions,
  name: string,
): Promise<BenchmarkedSystem> {
  const settings = Object.entries(properties).map(([key, value]) => `${key}=${value}`);
  const up = [
    '-c',
    cores.join(','),
    'env',
    '-C',
    PROJECT,
    SCRIPT,
    'up',
    name,
    directory,
    String(datanodes),
    ...settings,
  ];
  const stop = async () => void (await runProgram(SCRIPT, ['down', directory]));
  try {
    const [, rpc = '', http = ''] = /hdfs=hdfs:\/\/(\S+) https=(\S+)/.exec(await runProgram('taskset', up)) ?? [];
    const script = `. "$0/env"; login hdfs; curl -fsS --cacert "$CA" --negotiate -u : "$WEB/webhdfs/v1/?op=GETDELEGATIONTOKEN"`;
    const token = JSON.parse(await runProgram('bash', ['-c', script, directory])).Token.urlString;
    const [, namenodePid = 0, ...datanodePids] = readFileSync(join(directory, 'pids'), 'utf8')
      .trim()
      .split('\n')
      .map(Number);
    return { name, rpc, http, token, namenodePid, datanodePids, conf: join(directory, 'conf'), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
