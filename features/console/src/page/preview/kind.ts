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

/**
 * Chooses the preview type from a file's name and first bytes. An empty file counts as text, so that it can be tailed.
 */
export function detectPreviewKind(name: string, start: Uint8Array): PreviewKind {
  if (start.length === 0) return 'text';
  const codec = compressionCodecOf(name);
  if (codec !== undefined) return /\.[ct]sv$/i.test(name.slice(0, -codec.length)) ? 'table' : 'compressed';
  const known = BY_ENDING[name.slice(name.lastIndexOf('.') + 1).toLowerCase()];
  if (known !== undefined) return known;
  if (new TextDecoder('latin1').decode(start.subarray(0, PARQUET_MARK.length)) === PARQUET_MARK) return 'parquet';
  return start.includes(0) ? 'bytes' : 'text';
}
