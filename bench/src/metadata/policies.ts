import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { protocols } from '@rfs/protocol/rpc';
import { RpcLoadGenerator } from '../load/index.js';
import { createBenchDirectory, FileTree } from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  cpuMs,
  measureEachSystem,
  pinToLoadCore,
  readMetrics,
  sleep,
  withScratchDirectory,
} from '../peers/index.js';
import { Comparison, median } from '../report/index.js';

/**
 * What do access policies cost? An ordinary user works on one namenode without policies, and then on one with many. Each
 * directory of the files has a policy, and there is one for the whole tree. The others are for tables and users elsewhere.
 */
const options = parseOptions({
  count: option.number(60_000),
  policies: option.number(5000, 0),
  rounds: option.number(5),
});
const USER = 'worker';
const tree = new FileTree(options.count, 1);

function policyAt(id: number): object {
  const number = id >> 2;
  const paths = [
    `/bench/files/d${number}`,
    `/warehouse/db${number % 50}.db/table${number}`,
    `/bench/other/project${number}_*`,
    `/tenants/t${number}/{USER}`,
  ];
  const accesses = ['read', 'write', 'execute'].map((type) => ({ type }));
  return {
    ...{ id, name: `policy ${id}` },
    resources: { path: { values: [id === 1 ? '/*' : paths[id & 3]], isRecursive: true } },
    policyItems: [{ users: [id === 1 ? 'admin' : USER], groups: [`team${number}`], accesses }],
    denyPolicyItems: id % 8 === 0 ? [{ groups: ['contractors'], accesses }] : [],
  };
}

/** Calls a second and the namenode's CPU time for one call in microseconds: for `create`, and then for `getFileInfo`. */
async function measure({ rpc, http, namenodePid }: BenchmarkedSystem, hasPolicies: boolean): Promise<number[]> {
  while (hasPolicies && (await readMetrics(new URL(http).host))('rfs_policies_version') !== 1) await sleep(100);
  await createBenchDirectory(rpc, USER);
  const load = await RpcLoadGenerator.open(rpc, protocols.client, { connections: 8, clients: 32, user: USER });
  await tree.prepare(load);
  const figures: number[] = [];
  for (const [name, { warmUp, measured }] of tree.operations()) {
    if (name !== 'create' && name !== 'getFileInfo') continue;
    await load.run(warmUp);
    const rounds = name === 'create' ? 1 : options.rounds;
    const beforeMs = cpuMs(namenodePid);
    const rates: number[] = [];
    for (let round = 0; round < rounds; round++) rates.push((await load.run(measured)).perSecond);
    figures.push(median(rates), ((cpuMs(namenodePid) - beforeMs) * 1000) / (rounds * measured.count));
  }
  load.close();
  return figures;
}

pinToLoadCore();
const [without = [], withPolicies = []] = await withScratchDirectory('policies', async (directory) => {
  const file = join(directory, 'policies.json');
  const policies = Array.from({ length: options.policies }, (_, at) => policyAt(at + 1));
  writeFileSync(file, JSON.stringify({ policyVersion: 1, policies }));
  const run = async (properties: Record<string, string>, hasPolicies: boolean) => {
    const results = await measureEachSystem({ peers: ['rfs'], datanodes: 0, properties }, (peer) =>
      measure(peer, hasPolicies),
    );
    return [...results.values()].flat();
  };
  return [await run({}, false), await run({ 'rfs.ranger.policy.file': file }, true)];
});
const names = ['no policies', `${options.policies} policies`] as const;
const comparison = new Comparison('', names);
for (const [at, row] of ['create, ops/s', 'create, CPU µs', 'getFileInfo, ops/s', 'getFileInfo, CPU µs'].entries()) {
  comparison.record(row, names[0], [without[at]!]);
  comparison.record(row, names[1], [withPolicies[at]!]);
}
process.stdout.write(comparison.toMarkdown());
