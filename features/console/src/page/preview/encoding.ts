import { analyse } from 'chardet';

/** The encodings that a user can choose, by the names that both chardet and `TextDecoder` know. */
export const ENCODINGS: readonly string[] = [
  ...['UTF-8', 'UTF-16LE', 'UTF-16BE'],
  ...[1250, 1251, 1252, 1253, 1254, 1255, 1256, 1257, 1258, 874].map((page) => `windows-${page}`),
  ...[2, 5, 6, 7, 8, 15].map((part) => `ISO-8859-${part}`),
  ...['KOI8-R', 'Shift_JIS', 'EUC-JP', 'EUC-KR', 'GB18030', 'Big5'],
];

/** Browsers decode these encodings as their supersets. */
const SUPERSETS: Readonly<Record<string, string>> = { 'ISO-8859-1': 'windows-1252', 'ISO-8859-9': 'windows-1254' };
const SAMPLE_BYTES = 64 * 1024;
const CERTAIN = 100;

/** The most likely of {@link ENCODINGS} for the first bytes of a file. UTF-8 is preferred if the bytes allow it. */
export function detectEncoding(start: Uint8Array): string {
  const names = analyse(start.subarray(0, SAMPLE_BYTES))
    .filter(({ name, confidence }) => confidence === CERTAIN || !name.startsWith('UTF-16'))
    .map(({ name }) => SUPERSETS[name] ?? name)
    .filter((name) => ENCODINGS.includes(name));
  return (
    names.find((name) => name.startsWith('UTF-16')) ?? names.find((name) => name === 'UTF-8') ?? names[0] ?? 'UTF-8'
  );
}

/** A notice if a decoded text has bytes that its encoding does not allow. */
export function undecodableNotice(text: string, encoding: string): string | undefined {
  return text.includes('\ufffd') ? `Some bytes are not valid ${encoding}. Choose another encoding.` : undefined;
}
