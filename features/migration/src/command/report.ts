import { maxOf } from '@rfs/base/collections';
import { grouped, printable } from '@rfs/base/text';
import { binaryPrefix, tableLines } from '@rfs/cli/text';
import { layoutText } from '@rfs/protocol/layouts';
import type { Checked, CheckedImage, Fate } from '../cutover/index.js';

/** An Apache setting that rfs does not support unchanged. */
export interface SettingFinding {
  readonly fate: Fate;
  readonly keys: readonly string[];
  readonly why: string;
}

/** What `rfs adopt --check` has found. */
export interface Report extends Checked {
  readonly settings: readonly SettingFinding[];
}

const LINE_CHARS = 100;
/** The number of example paths in the text report for a non-blocking finding. The JSON report lists all paths. */
const EXAMPLES = 3;
const TITLES: Readonly<Record<Fate, string>> = {
  refused: 'Refused: change this before the migration',
  ignored: 'Ignored',
  kept: 'Kept, with a difference',
};

const size = (bytes: number): string => binaryPrefix(bytes, 'B', 1);
const indented = (lines: readonly string[], depth = 2): string[] => lines.map((line) => ' '.repeat(depth) + line);

export function isReady({ findings, settings, refusals }: Report): boolean {
  return refusals.length === 0 && ![...findings, ...settings].some(({ fate }) => fate === 'refused');
}

export function reportText(report: Report): string {
  const { image } = report;
  const parts = [
    [
      `Cluster ${image.clusterId}`,
      ...indented([`${image.path} (${size(image.sizeBytes)}, layout ${image.layoutVersion})`]),
    ],
    ['Kept unchanged', ...indented(contentLines(image))],
    ['The migration needs about', ...indented(needLines(report))],
    ...(Object.keys(TITLES) as Fate[]).map((fate) => findingLines(report, fate)),
    rollbackLines(report),
    verdictLines(report),
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function contentLines({ contents }: CheckedImage): string[] {
  const all: [what: string, count: number, remark?: string][] = [
    ['files', contents.files, `with ${size(contents.bytes)}`],
    ['blocks', contents.blocks, 'none is copied'],
    ['directories', contents.directories],
    ['symbolic links', contents.links],
    ['erasure-coded files', contents.stripedFiles],
    ['open files', contents.openFiles],
    ['access control lists', contents.withAcl],
    ['entries with attributes', contents.withXAttrs],
    ['directories with quotas', contents.quotas],
    ['snapshots', contents.snapshots, `inodes that have changed since: ${grouped(contents.changedInodes)}`],
    ['encryption zones', contents.encryptionZones, 'their keys stay in your KMS'],
    ['cache directives', contents.cacheDirectives],
    ['delegation tokens', contents.tokens, 'they stay valid'],
  ];
  const rows = all.filter(([, count]) => count > 0);
  const width = maxOf(rows.map(([, count]) => grouped(count).length));
  return tableLines(rows.map(([what, count, remark = '']) => [what, grouped(count).padStart(width), remark]));
}

function needLines({ image: { needs, directory, freeDiskBytes }, dryRun }: Report): string[] {
  const seconds = Math.ceil((dryRun?.importMs ?? 0) / 1000);
  const time = seconds < 120 ? `${seconds} s` : `${Math.ceil(seconds / 60)} min`;
  return tableLines([
    ['memory', size(needs.memoryBytes), `for each namenode, and ${size(needs.importMemoryBytes)} during the import`],
    ['disk', size(needs.diskBytes), `in ${directory}, where ${size(freeDiskBytes)} are free`],
    ...(dryRun === undefined ? [] : [['time', time, 'for the import, which --prepare does while Apache runs']]),
  ]);
}

function findingLines({ findings, settings, refusals }: Report, fate: Fate): string[] {
  const ofNamespace = findings
    .filter((finding) => finding.fate === fate)
    .flatMap(({ count, what, paths, advice }) => {
      const shown = fate === 'refused' ? paths : paths.slice(0, EXAMPLES);
      const more = shown.length < paths.length ? ['... (--json lists all)'] : [];
      return [`${what}: ${grouped(count)}`, ...indented([...shown.map(printable), ...more, ...wrapped(`${advice}.`)])];
    });
  const ofSettings = settings
    .filter((finding) => finding.fate === fate)
    .flatMap(({ keys, why }) => [...wrapped(keys.join(', ')), ...indented(wrapped(why))]);
  const ofSteps = fate === 'refused' ? refusals.map(printable) : [];
  const lines = [...ofNamespace, ...ofSettings, ...ofSteps];
  return lines.length === 0 ? [] : [TITLES[fate], ...indented(lines)];
}

function rollbackLines({ dryRun }: Report): string[] {
  if (dryRun === undefined) return [];
  const { layoutVersion, obstacles } = dryRun.rollback;
  const lines = obstacles
    .filter(({ severity }) => severity !== 'note')
    .flatMap(({ text, losses }) => [...wrapped(text), ...indented(losses.map(({ path }) => printable(path)))]);
  return [
    `A rollback writes ${layoutText(layoutVersion)}.${lines.length > 0 ? ' Now it would refuse:' : ''}`,
    ...indented(lines),
  ];
}

function verdictLines(report: Report): string[] {
  const { dryRun, findings } = report;
  const reached =
    dryRun === undefined ? 'The dry run has stopped early.' : `The dry run has reached transaction ${dryRun.txid}.`;
  if (isReady(report))
    return [`${reached} Nothing was changed.`, 'This cluster can be migrated. The next step: rfs adopt --prepare'];
  const needsImage = findings.some(({ fate }) => fate === 'refused');
  return [
    `${reached} Nothing was changed.`,
    'This cluster cannot be migrated yet. Fix what is refused, and repeat the check.',
    ...(needsImage ? ['Before that, let Apache write a new image: hdfs dfsadmin -saveNamespace (in safe mode)'] : []),
  ];
}

function wrapped(text: string): string[] {
  const lines = [''];
  for (const word of text.split(' ')) {
    const last = lines.pop() as string;
    if (last !== '' && last.length + word.length >= LINE_CHARS) lines.push(last, word);
    else lines.push(last === '' ? word : `${last} ${word}`);
  }
  return lines;
}
