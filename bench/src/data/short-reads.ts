import { userInfo } from 'node:os';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { seededRandom } from '@rfs/base/system';
import { protocols } from '@rfs/protocol/rpc';
import {
  connectToDatanode,
  type DataTransferConnection,
  locateFirstBlock,
  writeSingleBlockFile,
} from '../blocks/index.js';
import { LoadConnection } from '../load/index.js';
import { type BenchmarkedSystem, cpuMs, SERVER_AND_LOAD_CORES, withAllSystemsRunning } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * How many short ranges of stored files can clients read through one datanode, and how much CPU time does the
 * datanode need for each? Programs for tables read like this: HBase keeps its connections, and a reader of Parquet files
 * often opens a new one for each range. The peers take turns, and all processes may use all cores.
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    kilobytes: { type: 'string', default: '4,64,1024' },
    /** The number of reads in a round. */
    count: { type: 'string', default: '10000' },
    /** The number of clients that read at the same time. */
    clients: { type: 'string', default: '8' },
    files: { type: 'string', default: '16' },
    rounds: { type: 'string', default: '3' },
    properties: { type: 'string', multiple: true, default: [] },
  },
});
const FILE_BYTES = 32 * 1024 * 1024;
const random = seededRandom(1);
type Block = Awaited<ReturnType<typeof locateFirstBlock>>;

interface Measure {
  readonly perSecond: number;
  readonly cpuUs: number;
}

await withAllSystemsRunning(
  {
    peers: values.peers.split(','),
    datanodes: 1,
    cores: SERVER_AND_LOAD_CORES,
    properties: {
      'dfs.replication': '1',
      ...Object.fromEntries(values.properties.map((text) => text.split('=', 2) as [string, string])),
    },
  },
  measureAll,
);

async function measureAll(peers: readonly BenchmarkedSystem[]): Promise<void> {
  const blocks = new Map<BenchmarkedSystem, Block[]>();
  for (const peer of peers) blocks.set(peer, await writeFiles(peer));
  const rows = [['reads', ...peers.flatMap(({ name }) => [`${name} reads/s`, 'cpu us'])]];
  for (const kilobytes of values.kilobytes.split(',').map(Number)) {
    for (const keeps of [true, false]) {
      const measures = new Map(peers.map((peer) => [peer, [] as Measure[]]));
      for (let round = 0; round <= Number(values.rounds); round++) {
        for (const [peer, all] of measures) {
          const measure = await measureOnce(peer, blocks.get(peer) as Block[], kilobytes * 1024, keeps);
          // The first round warms both sides up.
          if (round > 0) all.push(measure);
        }
      }
      const cells = [...measures.values()].flatMap((all) => {
        const { perSecond, cpuUs } = all.sort((a, b) => a.cpuUs - b.cpuUs)[all.length >> 1] as Measure;
        return [String(Math.round(perSecond)), cpuUs.toFixed(0)];
      });
      rows.push([`${kilobytes} KB, ${keeps ? 'kept connections' : 'new connections'}`, ...cells]);
      process.stderr.write(`${rows.at(-1)?.join('  ')}\n`);
    }
  }
  process.stdout.write(markdownTable(rows));
}

async function writeFiles(peer: BenchmarkedSystem): Promise<Block[]> {
  const namenode = await LoadConnection.open(peer.rpc, protocols.client, userInfo().username);
  const blocks: Block[] = [];
  for (let file = 0; file < Number(values.files); file++) {
    await writeSingleBlockFile(namenode, `/short-${file}`, FILE_BYTES);
    blocks.push(await locateFirstBlock(namenode, `/short-${file}`));
  }
  namenode.close();
  return blocks;
}

/** @param keeps true when each client uses one connection for all its reads */
async function measureOnce(
  peer: BenchmarkedSystem,
  blocks: readonly Block[],
  lengthBytes: number,
  keeps: boolean,
): Promise<Measure> {
  const [datanode] = peer.datanodePids as [number];
  const clients = Number(values.clients);
  const each = Math.ceil(Number(values.count) / clients);
  const beforeMs = cpuMs(datanode);
  const startMs = performance.now();
  await Promise.all(
    Array.from({ length: clients }, async () => {
      let connection: DataTransferConnection | undefined;
      for (let i = 0; i < each; i++) {
        const block = blocks[random.below(blocks.length)] as Block;
        const offset = random.below((block.b.numBytes ?? 0) - lengthBytes);
        connection ??= await connectToDatanode(block);
        await connection.read(block.b, offset, lengthBytes);
        if (keeps) continue;
        connection.close();
        connection = undefined;
      }
      connection?.close();
    }),
  );
  const tookMs = performance.now() - startMs;
  const count = each * clients;
  return { perSecond: count / (tookMs / 1000), cpuUs: ((cpuMs(datanode) - beforeMs) * 1000) / count };
}
