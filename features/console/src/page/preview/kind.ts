import { compressionCodecOf } from './decompress.js';

export type PreviewKind = 'compressed' | 'parquet' | 'image' | 'json' | 'table' | 'text' | 'bytes';

const BY_ENDING: Readonly<Record<string, PreviewKind>> = {
  parquet: 'parquet',
  png: 'image',
  jpg: 'image',
  jpeg: 'image',
  gif: 'image',
  webp: 'image',
  avif: 'image',
  svg: 'image',
  ico: 'image',
  bmp: 'image',
  json: 'json',
  csv: 'table',
  tsv: 'table',
};

const PARQUET_MARK = 'PAR1';
const SNIFF_CHARACTERS = 4096;

/**
 * Chooses the preview type from a file's name and the start of its text. An empty file counts as text, so that it can be tailed.
 */
export function detectPreviewKind(name: string, start: string): PreviewKind {
  const codec = compressionCodecOf(name);
  if (start.length === 0) return codec === undefined ? 'text' : 'compressed';
  if (codec !== undefined && /\.[ct]sv$/i.test(name.slice(0, -codec.length))) return 'table';
  const isBinary = start.slice(0, SNIFF_CHARACTERS).includes('\0');
  if (codec !== undefined) return isBinary ? 'bytes' : 'compressed';
  const known = BY_ENDING[name.slice(name.lastIndexOf('.') + 1).toLowerCase()];
  if (known !== undefined) return known;
  if (start.startsWith(PARQUET_MARK)) return 'parquet';
  return isBinary ? 'bytes' : 'text';
}
