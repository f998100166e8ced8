import { maxOf } from '@rfs/base/collections';
import { grouped, printable } from '@rfs/base/text';
import type { CheckedImage, Fate } from '@rfs/namenode/node/adoption';
import { binaryPrefix, tableLines } from '../../text/index.js';

/** Settings of Apache that rfs does not simply honour. */
export interface SettingFinding {
  readonly fate: Fate;
  readonly keys: readonly string[];
  readonly why: string;
}

/** What `rfs adopt --check` has found. */
export interface Report {
  readonly image: CheckedImage;
  readonly settings: readonly SettingFinding[];
}

const LINE_CHARS = 100;
const TITLES: Readonly<Record<Fate, string>> = {
  refused: 'Refused: change this before the move',
  ignored: 'Ignored',
  kept: 'Kept, with a difference',
};

const size = (bytes: number): string => binaryPrefix(bytes, 'B', 1);
const indented = (lines: readonly string[], depth = 2): string[] => lines.map((line) => ' '.repeat(depth) + line);

export function isReady({ image, settings }: Report): boolean {
  const isRefused = [...image.findings, ...settings].some(({ fate }) => fate === 'refused');
  return !isRefused && image.needs.diskBytes <= image.freeDiskBytes;
}

export function reportText(report: Report): string {
  const { image } = report;
  const parts = [
    [
      `Cluster ${image.clusterId}`,
      ...indented([`${image.path} (${size(image.sizeBytes)}, layout ${image.layoutVersion})`]),
    ],
    ['Kept as it is', ...indented(contentLines(image))],
    ['The move needs about', ...indented(needLines(image))],
    ...(Object.keys(TITLES) as Fate[]).map((fate) => findingLines(report, fate)),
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

function needLines({ needs, directory, freeDiskBytes }: CheckedImage): string[] {
  const seconds = Math.ceil(needs.importMs / 1000);
  const time = seconds < 120 ? `${seconds} s` : `${Math.ceil(seconds / 60)} min`;
  return tableLines([
    ['memory', size(needs.memoryBytes), `for each namenode, and ${size(needs.importMemoryBytes)} during the import`],
    ['disk', size(needs.diskBytes), `in ${directory}, where ${size(freeDiskBytes)} are free`],
    ['time', time, 'for the import, which --prepare does while Apache runs'],
  ]);
}

function findingLines({ image, settings }: Report, fate: Fate): string[] {
  const ofImage = image.findings
    .filter((finding) => finding.fate === fate)
    .flatMap(({ count, what, examples, advice }) => {
      const more = count > examples.length && examples.length > 0 ? ['...'] : [];
      return [
        `${what}: ${grouped(count)}`,
        ...indented([...examples.map(printable), ...more, ...wrapped(`${advice}.`)]),
      ];
    });
  const ofSettings = settings
    .filter((finding) => finding.fate === fate)
    .flatMap(({ keys, why }) => [...wrapped(keys.join(', ')), ...indented(wrapped(why))]);
  const lines = [...ofImage, ...ofSettings];
  return lines.length === 0 ? [] : [TITLES[fate], ...indented(lines)];
}

function verdictLines(report: Report): string[] {
  const { needs, freeDiskBytes, directory } = report.image;
  if (isReady(report)) return ['This cluster can move in. Nothing was changed. The next step: rfs adopt --prepare'];
  const reason = needs.diskBytes > freeDiskBytes ? `${directory} has too little room` : 'something is refused';
  return [`This cluster cannot move in yet, because ${reason}. Nothing was changed.`];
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
