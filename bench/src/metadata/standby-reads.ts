import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection, RpcLoadGenerator } from '../load/index.js';
import { createBenchDirectory, createFileCall, expectFileStatusReply, getFileInfoCall } from '../operations/index.js';
import {
  cpuMs,
  LOAD_GENERATOR_CORE,
  pinToCores,
  pinToLoadCore,
  type QuorumDaemon,
  SERVER_CORE,
  startRfsQuorum,
} from '../peers/index.js';
import { markdownTable, median } from '../report/index.js';

/**
 * Is a coordinated read at a standby as fast as a read at the leader? There are three namenodes. Each in turn has the
 * core for the servers to itself, while the other two share the core for the load. Clients send the last state id that
 * they have seen, as Hadoop's clients do in every call.
 */
const { values } = parseArgs({
  options: {
    count: { type: 'string', default: '200000' },
    files: { type: 'string', default: '10000' },
    rounds: { type: 'string', default: '5' },
    connections: { type: 'string', default: '8' },
    clients: { type: 'string', default: '32' },
  },
});
const USER = 'bench';
const files = Number(values.files);
const count = Number(values.count);
const options = { connections: Number(values.connections), clients: Number(values.clients), user: USER };

interface Seen {
  readonly perSecond: number;
  readonly cpuUs: number;
}

pinToLoadCore();
const directory = mkdtempSync(join(tmpdir(), 'rfs-bench-standby-'));
const group = await startRfsQuorum(directory);
try {
  const nodes: readonly QuorumDaemon[] = [group.active, ...group.others];
  const stateId = await makeFiles(group.active.rpc);
  const seen = nodes.map((): Seen[] => []);
  for (let round = 0; round <= Number(values.rounds); round++) {
    for (const [i, node] of nodes.entries()) {
      for (const other of nodes) pinToCores(other.pid, other === node ? SERVER_CORE : LOAD_GENERATOR_CORE);
      const measure = await read(node, stateId);
      if (round > 0) seen[i]?.push(measure); // the first round warms up
    }
  }
  report(seen);
} finally {
  await group.stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
}

/** Makes the files at the leader. Returns the state id after the last one. */
async function makeFiles(rpc: string): Promise<number> {
  await createBenchDirectory(rpc, USER);
  const load = await RpcLoadGenerator.open(rpc, protocols.client, options);
  await load.run({ count: files, make: (index) => createFileCall(path(index)), check: expectFileStatusReply });
  load.close();
  const connection = await LoadConnection.open(rpc, protocols.client, USER);
  await connection.call('msync', {});
  connection.close();
  return connection.stateId;
}

async function read({ rpc, pid }: QuorumDaemon, stateId: number): Promise<Seen> {
  const load = await RpcLoadGenerator.open(rpc, protocols.client, options);
  const beforeMs = cpuMs(pid);
  const { perSecond } = await load.run({
    count,
    make: (index) => ({ ...getFileInfoCall(path(index % files)), stateId }),
    check: expectFileStatusReply,
  });
  load.close();
  return { perSecond, cpuUs: ((cpuMs(pid) - beforeMs) * 1000) / count };
}

function path(index: number): string {
  return `/bench/files/d${Math.floor(index / 100)}/f${index}`;
}

/** Prints the medians of the rounds. */
function report(seen: readonly (readonly Seen[])[]): void {
  const rates = seen.map((rounds) => median(rounds.map(({ perSecond }) => perSecond)));
  const costs = seen.map((rounds) => median(rounds.map(({ cpuUs }) => cpuUs)));
  const rows = rates.map((rate, i) => [
    i === 0 ? 'leader' : `standby ${i}`,
    Math.round(rate).toLocaleString('en'),
    costs[i]?.toFixed(2) ?? '-',
    (rate / (rates[0] as number)).toFixed(2),
    ((costs[0] as number) / (costs[i] as number)).toFixed(2),
  ]);
  process.stdout.write(
    markdownTable([['getFileInfo at the', 'reads/s', 'cpu us', 'of the leader', 'by cpu'], ...rows]),
  );
}
