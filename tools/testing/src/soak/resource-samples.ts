import { readFileSync } from 'node:fs';
import { countOpenDescriptors } from '../cluster/index.js';

/** The private memory of a process in MiB, and its number of open file descriptors. */
export interface ProcessResourceSample {
  readonly mib: number;
  readonly files: number;
}

/** Undefined when there is no such process. */
export function sampleProcessResources(pid: number): ProcessResourceSample | undefined {
  try {
    const kib = /RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return kib === undefined ? undefined : { mib: Math.round(Number(kib) / 1024), files: countOpenDescriptors(pid) };
  } catch {
    return undefined;
  }
}

const WIDTH = 12;

/** One line of a table with a column for each process: MiB/file descriptors. */
export function formatResourceSampleRow(
  head: string,
  cells: readonly (ProcessResourceSample | string | undefined)[],
): string {
  const texts = cells.map((cell) => (typeof cell === 'object' ? `${cell.mib}/${cell.files}` : (cell ?? '-')));
  return [head.padEnd(8), ...texts.map((text) => text.padStart(WIDTH))].join('');
}
