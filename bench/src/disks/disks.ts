import process from 'node:process';
import { parseArgs } from 'node:util';
import { parseSystemName } from '../peers/index.js';
import { markdownTable } from '../report/index.js';
import type { HadoopSettings } from './cluster.js';
import { type DiskSpeed, HARD_DISK_SPEED } from './emulated-disk.js';
import { measureDatanodeRestart, measureFourDisks, measureOneDisk } from './scenarios.js';
import { Testbed } from './testbed.js';
import { DISK_WORKLOADS, type DiskBenchPlan, type DiskWorkloadName } from './workloads.js';

/** How much does a datanode get out of a disk, with a cold cache? bench/README.md describes the method and the options. */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    rows: { type: 'string', default: 'hflush,pread,parquet,sequential,hsync,restart,equal,slow' },
    disk: { type: 'string', default: 'hdd' },
    fs: { type: 'string', default: 'ext4' },
    'readahead-kb': { type: 'string', default: '128' },
    seconds: { type: 'string', default: '10' },
    replicas: { type: 'string', default: '200000' },
    define: { type: 'string', short: 'D', multiple: true, default: [] },
  },
});
const DISKS = {
  hdd: HARD_DISK_SPEED,
  // The baseline of Amazon's gp3.
  cloud: { iops: 3000, megabytesPerSecond: 125, kind: 'cloud' },
} satisfies Record<string, DiskSpeed>;

interface Measurement {
  readonly peer: string;
  readonly row: DiskWorkloadName;
  readonly settings: HadoopSettings;
  readonly figure: number;
}

const peers = values.peers.split(',').map(parseSystemName);
const rows = values.rows.split(',').map((row) => oneOf('rows', row, Object.keys(DISK_WORKLOADS) as DiskWorkloadName[]));
const disk = DISKS[oneOf('disk', values.disk, ['hdd', 'cloud'])];
const fileSystem = { type: oneOf('fs', values.fs, ['ext4', 'xfs']), readaheadKb: Number(values['readahead-kb']) };
const defined: HadoopSettings = Object.fromEntries(values.define.map((each) => each.split(/=(.*)/)));
if (process.getuid?.() !== 0) throw new Error('the disk model needs root, for FUSE and loop devices');
// Only a regular exit removes the testbed.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const measurements: Measurement[] = [];
for (const scene of [measureOneDisk, measureDatanodeRestart, measureFourDisks]) {
  for (const peer of peers) {
    const testbed = new Testbed();
    await scene(testbed, peer, planFor(peer.name)).finally(testbed.close);
  }
}
process.stdout.write(resultTable());

function oneOf<const Name extends string>(option: string, value: string, names: readonly Name[]): Name {
  if (names.includes(value as Name)) return value as Name;
  throw new Error(`--${option}: ${value} is not one of ${names.join(', ')}`);
}

function planFor(peer: string): DiskBenchPlan {
  const candidatesOf = (row: DiskWorkloadName): readonly HadoopSettings[] =>
    peer === 'apache' && values.define.length === 0 ? DISK_WORKLOADS[row].apache : [defined];
  return {
    disk,
    fileSystem,
    seconds: Number(values.seconds),
    replicas: Number(values.replicas),
    runsOf<Name extends DiskWorkloadName>(offered: readonly Name[]) {
      const runs = new Map<string, { settings: HadoopSettings; rows: Name[] }>();
      for (const row of offered.filter((each) => rows.includes(each))) {
        for (const settings of candidatesOf(row)) {
          runs.set(textOf(settings), { settings, rows: [...(runs.get(textOf(settings))?.rows ?? []), row] });
        }
      }
      return [...runs.values()];
    },
    record(row, settings, figure, details) {
      measurements.push({ peer, row, settings, figure });
      const after = `after ${Math.round(process.uptime())} s`;
      process.stderr.write(`${after}: ${peer} ${row} ${format(figure)} (${textOf(settings)}; ${details})\n`);
    },
  };
}

function resultTable(): string {
  const names = peers.map(({ name }) => name);
  const lines = rows.map((row) => {
    const { title, limit, isLowerBetter } = DISK_WORKLOADS[row];
    const best = names.map(
      (peer) =>
        measurements
          .filter((each) => each.peer === peer && each.row === row)
          .sort((a, b) => (isLowerBetter ? a.figure - b.figure : b.figure - a.figure))[0]!,
    );
    const [first, second] = best.map(({ figure }) => figure);
    return [
      title,
      limit === undefined ? '-' : format(limit(disk)),
      ...best.map(({ figure }) => format(figure)),
      ...(names.length === 2 ? [(second! / first!).toFixed(2)] : []),
      ...best.filter(({ peer }) => peer === 'apache').map(({ settings }) => textOf(settings)),
    ];
  });
  const header = [
    `${values.disk}, ${fileSystem.type}, kernel readahead ${fileSystem.readaheadKb} KB`,
    "the disk's limit",
    ...names,
    ...(names.length === 2 ? [names.toReversed().join(' / ')] : []),
    ...(names.includes('apache') ? ["Apache's dfs.datanode.*"] : []),
  ];
  return markdownTable([header, ...lines]);
}

function textOf(settings: HadoopSettings): string {
  const words = Object.entries(settings).map(([key, value]) => `${key.replace('dfs.datanode.', '')}=${value}`);
  return words.join(' ') || 'defaults';
}

function format(figure: number): string {
  return figure < 1 ? figure.toPrecision(2) : figure.toFixed(figure < 100 ? 1 : 0);
}
