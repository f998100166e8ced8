import { markdownTable } from './report/index.js';

/** The rows of the project's README: their text, the start of a command, and the starts of rows. The first match counts. */
const HEADLINES: readonly (readonly [text: string, command: string, ...rows: string[]])[] = [
  ['Spark writes and reads a table of 1,000 partitions', 'cluster/jobs.js', 'Spark write', 'Spark read'],
  ['TestDFSIO writes and reads, three replicas', 'cluster/jobs.js', 'TestDFSIO write', 'TestDFSIO read'],
  ["Hadoop's client writes and reads one file", 'data/native-io.js', 'write', 'read'],
  ["Hadoop's client writes and reads files of 4 KB", 'data/small-files.js', 'write', 'read'],
  ["Hadoop's client gets a status and a listing", 'metadata/metadata.js', 'getFileInfo', 'getListing'],
  ["Hadoop's client creates and renames, three voters", 'metadata/quorum.js', 'create', 'rename'],
  ['Cold hard disk: random reads of 1 MB, and sequential reads', 'disks/disks.js', 'preads', 'eight sequential'],
  ['Writes to four hard disks: all healthy, and one slow', 'disks/disks.js', 'writes with four', 'writes with one'],
  ['Repair after the loss of a rack, 50 simulated datanodes', 'fleet/fleet.js', 'a rack'],
  ['Repair on hard disks, and reads during it', 'fleet/fleet.js', '... repair', '... readers during'],
  ['Planned restart of a datanode, by disk time', 'disks/disks.js', 'disk time'],
  ['Planned restart of a namenode with a million files, by CPU time', 'fleet/fleet.js', '... from a planned restart'],
];

/**
 * The table of the project's README. Throws if a figure is missing.
 * @param sections the generated sections of bench/README.md, by their commands
 */
export function headlineTable(sections: ReadonlyMap<string, string>): string {
  const rows = HEADLINES.map(([text, command, ...names]) => {
    const texts = [...sections].filter(([each]) => each.startsWith(command)).map(([, section]) => section);
    const ratios = names.map((name) => relativeSpeed(texts.find((each) => each.includes(`| ${name}`)) ?? '', name));
    if (!ratios.every((ratio) => ratio > 0 && Number.isFinite(ratio)))
      throw new Error(`bench/README.md lacks ${names.join(' or ')}: npm run bench -- ${command}`);
    return [text, ratios.map((ratio) => `${ratio.toFixed(1)}x`).join(' and ')];
  });
  return `\n${markdownTable([['', 'Speed relative to HDFS'], ...rows])}`;
}

/** The speed of rfs relative to the better of Apache's configurations. A row in seconds has durations, and others have rates. */
function relativeSpeed(section: string, rowStart: string): number {
  const lines = section.split('\n').filter((line) => line.startsWith('|'));
  const [header = [], ...rows] = lines.map((line) =>
    line
      .split('|')
      .slice(1)
      .map((cell) => cell.trim()),
  );
  const row = rows.find(([title]) => title?.startsWith(rowStart)) ?? [];
  const speedOf = (column: string): number => {
    const figure = Number.parseFloat(row[header.indexOf(column)]?.replaceAll(',', '') ?? '');
    return (row[0]?.endsWith(' s') ? 1 / figure : figure) || 0;
  };
  return speedOf('rfs') / Math.max(speedOf('apache'), speedOf('tuned'));
}
