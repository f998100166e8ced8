import { readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { basename } from 'node:path';
import process from 'node:process';
import { option, parseOptions } from '../options/index.js';
import { groupBySubsystem, totalUs } from './subsystems.js';
import { subsystemTable } from './tables.js';

/** Which subsystems of a namenode take the time? Groups the files that `RFS_NODE_FLAGS=--cpu-prof` has written. */
const { files, functions } = parseOptions({
  files: option.list('', (path) => ({ path, profile: JSON.parse(readFileSync(path, 'utf8')) as Profiler.Profile })),
  /** How many functions to list for each subsystem. */
  functions: option.number(0, 0),
});
const columns = files.map(({ path, profile }) => {
  const costs = groupBySubsystem(profile);
  return { heading: basename(path), costs, divisor: totalUs(costs) / 100 };
});
process.stdout.write(subsystemTable('share of the samples that are not idle, %', columns, functions));
