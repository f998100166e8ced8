import { resolve } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { FAST_DELETION_SETTINGS } from '../operations/index.js';
import {
  type BenchmarkedSystem,
  hadoopClassPath,
  measureEachSystem,
  pinToLoadCore,
  runProgram,
} from '../peers/index.js';
import { type RoundResults, resultsTable, resultsToJson } from '../report/index.js';

/**
 * How fast does Hadoop's own client write and read a file with one replica? One namenode and one datanode run on one
 * core, the client on the other. The data stays in the page cache, so this measures the data path and not the disk.
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    megabytes: { type: 'string', default: '256' },
    seconds: { type: 'string', default: '10' },
    rounds: { type: 'string', default: '3' },
    /** With block tokens, and AES on the data port. */
    encrypted: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
});
const PROGRAM = resolve(import.meta.dirname, '../../java/NativeIo.java');
const ENCRYPTION = {
  'dfs.block.access.token.enable': 'true',
  'dfs.encrypt.data.transfer': 'true',
  'dfs.encrypt.data.transfer.cipher.suites': 'AES/CTR/NoPadding',
};

pinToLoadCore();
const results = await measureEachSystem(
  {
    peers: values.peers.split(','),
    datanodes: 1,
    properties: { 'dfs.replication': '1', ...FAST_DELETION_SETTINGS, ...(values.encrypted && ENCRYPTION) },
  },
  measurePeer,
);
process.stdout.write(values.json ? resultsToJson(results) : resultsTable('1 replica, MB/s', results));

/** The rates in MB/s of all rounds, for writing and for reading. */
async function measurePeer(peer: BenchmarkedSystem): Promise<RoundResults> {
  const classes = await hadoopClassPath(peer.conf);
  const output = await runProgram('java', [
    ...['-Xmx1g', '-cp', classes, PROGRAM, `hdfs://${peer.rpc}`, values.megabytes, values.rounds, values.seconds],
  ]);
  const rates = new Map<string, number[]>();
  for (const line of output.trim().split('\n')) {
    const [operation, rate] = line.split(' ') as [string, string];
    rates.set(operation, [...(rates.get(operation) ?? []), Number(rate)]);
  }
  return rates;
}
