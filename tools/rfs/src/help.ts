import { maxOf } from '@rfs/base/collections';
import { COMMANDS } from './features/index.js';

/** The overview of rfs, with one line per command. */
export function overview(): string {
  const names = Object.entries(COMMANDS);
  const width = maxOf(names.map(([name]) => name.length));
  const lines = names.map(([name, { summary }]) => `  rfs ${name.padEnd(width)}  ${summary}`);
  return `rfs, a distributed filesystem that is compatible with HDFS\n\n${lines.join('\n')}\n\nrfs COMMAND --help describes one of them.\n`;
}
