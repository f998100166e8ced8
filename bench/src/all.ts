import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { runProgram } from './peers/index.js';

/** `npm run bench`: runs the comparisons with Apache HDFS once, and writes their table into bench/README.md. */
const RUNS: readonly (readonly [title: string, command: string])[] = [
  ['whole jobs, three replicas', 'cluster/jobs.js'],
  ["Hadoop's client, one replica, MB/s", 'data/native-io.js --megabytes 512'],
  ['the same with AES', 'data/native-io.js --megabytes 512 --encrypted'],
  ['WebHDFS', 'endpoints/webhdfs.js --megabytes 512 --only status,stream,small --files 3000 --statuses 20000'],
  ['one namenode on one core, calls/s', 'metadata/metadata.js'],
  ['three voters, changes/s', 'metadata/quorum.js --count 60000 --light 100 --only mkdirs,create,rename,delete'],
];
const README = join(import.meta.dirname, '../README.md');
const GENERATED = /(?<=<!-- generated -->\n).*(?=<!-- end -->)/s;

/** What `--json` prints: a rate for each figure, or a measurement with one. */
type Results = readonly { readonly peer: string; readonly measures: Record<string, number | Measured> }[];
type Measured = { readonly perSecond: number; readonly p50Ms: number };

const rows: string[] = [];
const add = (row: string): void => {
  rows.push(row);
  process.stdout.write(`${row}\n`);
};
for (const [title, command] of RUNS) {
  const [program, ...words] = command.split(' ');
  const output = await runProgram(process.execPath, [join(import.meta.dirname, program!), ...words, '--json']);
  const [apache, rfs] = JSON.parse(output) as Results;
  add(`| **${title}** (\`${command}\`) | | | |`);
  for (const [figure, theirs] of Object.entries(apache!.measures)) add(rowOf(figure, theirs, rfs!.measures[figure]!));
}
const day = new Date().toISOString().slice(0, 10);
const table = [
  `One run on ${day}, with ${availableParallelism()} cores and Node.js ${process.versions.node}.\n`,
  '| | Apache HDFS | rfs | rfs is faster by |\n|---|--:|--:|--:|',
  ...rows,
  '',
].join('\n');
writeFileSync(README, readFileSync(README, 'utf8').replace(GENERATED, table));

function rowOf(figure: string, apache: number | Measured, rfs: number | Measured): string {
  // A load with a fixed rate shows the latency.
  const isLatency = /\d\/s$/.test(figure);
  const [theirs, ours] = [apache, rfs].map((each) =>
    typeof each === 'number' ? each : isLatency ? each.p50Ms : each.perSecond,
  ) as [number, number];
  const text = (value: number): string => value.toLocaleString('en', { maximumSignificantDigits: 3 });
  const ratio = (isLatency ? theirs / ours : ours / theirs).toFixed(2);
  return `| ${figure}${isLatency ? ': p50 in ms' : ''} | ${text(theirs)} | ${text(ours)} | ${ratio} |`;
}
