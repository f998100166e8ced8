import process from 'node:process';
import { oneOf, option, parseOptions } from '../options/index.js';
import { parseSystemName } from '../peers/index.js';
import { Comparison, formatFigure, isDuration, median } from '../report/index.js';
import type { HadoopSettings } from './cluster.js';
import { DISK_SPEEDS, prepareForEmulatedDisks } from './emulated-disk.js';
import { measureDatanodeRestart, measureFourDisks, measureOneDisk } from './scenarios.js';
import { Testbed } from './testbed.js';
import { DISK_WORKLOADS, type DiskBenchPlan, type DiskWorkloadName } from './workloads.js';

/** How much does a datanode get out of a disk, with a cold cache? docs/performance/data.md#disks describes the method and the options. */
const options = parseOptions({
  peers: option.list('apache,rfs', parseSystemName),
  rows: option.list(
    'hflush,pread,parquet,sequential,hsync,shared,restart,equal,slow',
    oneOf(Object.keys(DISK_WORKLOADS) as DiskWorkloadName[]),
  ),
  disk: option.value('hdd', oneOf(['hdd', 'cloud'])),
  fs: option.value('ext4', oneOf(['ext4', 'xfs'])),
  'readahead-kb': option.number(128, 0),
  rounds: option.number(3),
  seconds: option.number(10),
  replicas: option.number(200_000),
  define: option.settings(),
});

/** The rounds of one row with one set of settings. */
interface Measurement {
  readonly peer: string;
  readonly row: DiskWorkloadName;
  readonly settings: HadoopSettings;
  readonly figures: number[];
}

const { peers, rows } = options;
const disk = DISK_SPEEDS[options.disk];
const fileSystem = {
  type: options.fs,
  readaheadKb: options['readahead-kb'],
};
prepareForEmulatedDisks();

const measurements = new Map<string, Measurement>();
for (const scene of [measureOneDisk, measureDatanodeRestart, measureFourDisks]) {
  for (const peer of peers) {
    const testbed = new Testbed();
    await scene(testbed, peer, planFor(peer.name)).finally(testbed.close);
  }
}
process.stdout.write(resultTable());

function planFor(peer: string): DiskBenchPlan {
  const candidatesOf = (row: DiskWorkloadName): readonly HadoopSettings[] =>
    peer === 'apache' && Object.keys(options.define).length === 0 ? DISK_WORKLOADS[row].apache : [options.define];
  return {
    disk,
    fileSystem,
    rounds: options.rounds,
    seconds: options.seconds,
    replicas: options.replicas,
    runsOf<Name extends DiskWorkloadName>(offered: readonly Name[]) {
      const runs = new Map<string, { settings: HadoopSettings; rows: Name[] }>();
      for (const row of offered.filter((each) => rows.includes(each))) {
        for (const settings of candidatesOf(row)) {
          runs.set(formatSettings(settings), {
            settings,
            rows: [...(runs.get(formatSettings(settings))?.rows ?? []), row],
          });
        }
      }
      return [...runs.values()];
    },
    record(row, settings, figure, details) {
      const key = `${peer} ${row} ${formatSettings(settings)}`;
      measurements.set(key, { peer, row, settings, figures: [...(measurements.get(key)?.figures ?? []), figure] });
      const after = `after ${Math.round(process.uptime())} s`;
      process.stderr.write(
        `${after}: ${peer} ${row} ${formatFigure(figure)} (${formatSettings(settings)}; ${details})\n`,
      );
    },
  };
}

function resultTable(): string {
  const names = peers.map(({ name }) => name);
  const comparison = new Comparison(
    `${options.disk}, ${fileSystem.type}, kernel readahead ${fileSystem.readaheadKb} KB`,
    names,
  );
  for (const row of rows) {
    const { title, limit } = DISK_WORKLOADS[row];
    for (const peer of names) {
      const { figures, settings } = [...measurements.values()]
        .filter((each) => each.peer === peer && each.row === row)
        .sort((a, b) => median(a.figures) - median(b.figures))
        .at(isDuration(title) ? 0 : -1)!;
      comparison.record(title, peer, figures, {
        "the disk's limit": limit === undefined ? '-' : formatFigure(limit(disk)),
        ...(peer === 'apache' && { "Apache's dfs.datanode.*": formatSettings(settings) }),
      });
    }
  }
  return comparison.toMarkdown();
}

function formatSettings(settings: HadoopSettings): string {
  const words = Object.entries(settings).map(([key, value]) => `${key.replace('dfs.datanode.', '')}=${value}`);
  return words.join(' ') || 'defaults';
}
