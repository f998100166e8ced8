import { userInfo } from 'node:os';
import process from 'node:process';
import { seededRandom } from '@rfs/base/system';
import {
  type LocatedBlockProto,
  RfsRewriteOutcomeProto as Outcome,
  RfsCodecProto,
  type RfsDescribeReplicasResponseProto,
  type RfsRewriteResponseProto,
} from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { connectToDatanode, locateFirstBlock } from '../blocks/index.js';
import { LoadConnection } from '../load/index.js';
import { option, parseOptions } from '../options/index.js';
import { type BenchmarkedSystem, cpuMs, SERVER_AND_LOAD_CORES, sleep, withAllSystemsRunning } from '../peers/index.js';
import { Comparison } from '../report/index.js';

/**
 * What does compression at rest save, and what does it cost? One datanode has the same log as a plain and as a compressed
 * replica, and one client reads them in turns. Then the client reads while the datanode compresses at its usual rate.
 */
const options = parseOptions({
  /** The length of the log, at most one block. */
  megabytes: option.number(64),
  /** The duration of each measurement in a round. */
  seconds: option.number(1),
  rounds: option.number(3),
});
const MB = 1024 * 1024;
const LENGTH_BYTES = options.megabytes * MB;
const SHORT_BYTES = 4096;
const { username } = userInfo();
const random = seededRandom(1);

await withAllSystemsRunning(
  { peers: ['rfs'], datanodes: 1, cores: SERVER_AND_LOAD_CORES, properties: { 'dfs.replication': '1' } },
  ([peer]) => measure(peer!),
);

async function measure(peer: BenchmarkedSystem): Promise<void> {
  const log = textLog();
  const [plain, compressed] = [await store(peer, '/plain', log), await store(peer, '/compressed', log)];
  const { ipAddr, ipcPort } = plain.locs[0]!.id;
  const datanode = await LoadConnection.open(`${ipAddr}:${ipcPort}`, protocols.clientDatanode, username);
  const setCodec = async ({ b: block }: LocatedBlockProto, codec: RfsCodecProto): Promise<void> => {
    for (;;) {
      const { outcome } = await datanode.call<RfsRewriteResponseProto>('rfsSetCodec', { block, codec });
      if (outcome === Outcome.DONE) return;
      if (outcome !== Outcome.RUNNING) throw new Error(`the log was not compressed: ${outcome}`);
    }
  };
  await setCodec(compressed, RfsCodecProto.LZ4);
  const { replicas } = await datanode.call<RfsDescribeReplicasResponseProto>('rfsDescribeReplicas', {
    blocks: [plain.b, compressed.b],
  });
  const atRest = new Comparison('', ['plain', 'compressed']);
  atRest.record('space, MB', 'plain', [replicas[0]!.storedBytes / MB]);
  atRest.record('space, MB', 'compressed', [replicas[1]!.storedBytes / MB]);
  const meanwhile = new Comparison('a plain read, µs', ['alone', 'beside a compression']);
  for (let round = 0; round < options.rounds; round++) {
    for (const [name, block] of Object.entries({ plain, compressed })) {
      const { cpuUs } = await reads(peer, block, LENGTH_BYTES);
      atRest.record("the datanode's CPU time per GB, s", name, [cpuUs / 1e6 / (LENGTH_BYTES / 1024 / MB)]);
      atRest.record('a random read of 4 KB, µs', name, [(await reads(peer, block, SHORT_BYTES)).us]);
    }
    for (const [row, lengthBytes] of Object.entries({ '4 KB': SHORT_BYTES, '1 MB': MB })) {
      meanwhile.record(row, 'alone', [(await reads(peer, plain, lengthBytes)).us]);
      await setCodec(compressed, RfsCodecProto.NONE);
      const { us } = await reads(peer, plain, lengthBytes, setCodec(compressed, RfsCodecProto.LZ4));
      meanwhile.record(row, 'beside a compression', [us]);
    }
  }
  datanode.close();
  process.stdout.write(atRest.toMarkdown() + meanwhile.toMarkdown());
}

/** The means for one read. */
interface Reads {
  readonly us: number;
  readonly cpuUs: number;
}

/** Reads one random range after another, until `during` ends. */
async function reads(
  { datanodePids: [pid] }: BenchmarkedSystem,
  block: LocatedBlockProto,
  lengthBytes: number,
  during: Promise<void> = sleep(1000 * options.seconds),
): Promise<Reads> {
  let isRunning = true;
  const ended = during.finally(() => {
    isRunning = false;
  });
  const connection = await connectToDatanode(block);
  const [beforeMs, startMs] = [cpuMs(pid!), performance.now()];
  let count = 0;
  for (; isRunning; count++) await connection.read(block.b, random.below(LENGTH_BYTES - lengthBytes + 1), lengthBytes);
  const measured = {
    us: (1000 * (performance.now() - startMs)) / count,
    cpuUs: (1000 * (cpuMs(pid!) - beforeMs)) / count,
  };
  connection.close();
  await ended;
  return measured;
}

async function store({ http, rpc }: BenchmarkedSystem, path: string, body: Buffer): Promise<LocatedBlockProto> {
  const response = await fetch(`${http}/webhdfs/v1${path}?op=CREATE&user.name=${username}&noredirect=true`, {
    method: 'PUT',
  });
  const { Location } = (await response.json()) as { Location: string };
  const { ok, status } = await fetch(Location, { method: 'PUT', body });
  if (!ok) throw new Error(`${path} could not be written: ${status}`);
  const namenode = await LoadConnection.open(rpc, protocols.client, username);
  return locateFirstBlock(namenode, path).finally(() => namenode.close());
}

/** The access log of a web server, with random clients, ids, sizes and durations. */
function textLog(): Buffer {
  const pick = (...choices: string[]) => choices[random.below(choices.length)];
  const log = Buffer.alloc(LENGTH_BYTES);
  for (let at = 0, timeMs = Date.UTC(2026, 0); at < log.length; timeMs += random.below(50)) {
    const client = `10.${random.below(4)}.${random.below(256)}.${random.below(256)}`;
    const request = `${pick('GET', 'GET', 'POST')} /api/${pick('orders', 'users', 'items', 'search')}/${random.below(1e6)}`;
    const agent = pick('Mozilla/5.0 (X11; Linux x86_64) Firefox/128.0', 'curl/8.5.0', 'okhttp/4.12.0');
    const result = `${pick('200', '200', '200', '304', '404')} ${random.below(50_000)} ${random.below(900)}ms`;
    at += log.write(
      `${new Date(timeMs).toISOString()} INFO ${client} "${request} HTTP/1.1" ${result} "${agent}"\n`,
      at,
    );
  }
  return log;
}
