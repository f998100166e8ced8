import { resolve } from 'node:path';
import process from 'node:process';
import { FAST_DELETION_SETTINGS } from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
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
const options = parseOptions({
  peers: option.list('apache,rfs', String),
  megabytes: option.number(256),
  seconds: option.number(10),
  rounds: option.number(3),
  /** With block tokens, and AES on the data port. */
  encrypted: option.flag(),
  json: option.flag(),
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
    peers: options.peers,
    datanodes: 1,
    properties: { 'dfs.replication': '1', ...FAST_DELETION_SETTINGS, ...(options.encrypted && ENCRYPTION) },
  },
  measurePeer,
);
process.stdout.write(options.json ? resultsToJson(results) : resultsTable('1 replica, MB/s', results));

/** The rates in MB/s of all rounds, for writing and for reading. */
async function measurePeer(peer: BenchmarkedSystem): Promise<RoundResults> {
  const classes = await hadoopClassPath(peer.conf);
  const numbers = [options.megabytes, options.rounds, options.seconds].map(String);
  const output = await runProgram('java', ['-Xmx1g', '-cp', classes, PROGRAM, `hdfs://${peer.rpc}`, ...numbers]);
  const rates = new Map<string, number[]>();
  for (const line of output.trim().split('\n')) {
    const [operation, rate] = line.split(' ') as [string, string];
    rates.set(operation, [...(rates.get(operation) ?? []), Number(rate)]);
  }
  return rates;
}
