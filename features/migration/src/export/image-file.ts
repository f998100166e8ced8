import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import type { StoredNamespace } from '@rfs/namenode/namespace';
import { type ImageOptions, writeImage } from './image.js';

export interface ImageFacts {
  readonly txid: number;
  readonly sizeBytes: number;
  /** Includes the inodes that exist only in snapshots. */
  readonly inodeCount: number;
  /** In hexadecimal digits. */
  readonly md5: string;
}

/** Appends an image to each of these open files. It blocks the thread until all is written. */
export function writeImageFiles(
  files: readonly number[],
  namespace: StoredNamespace,
  options: ImageOptions,
): ImageFacts {
  const hash = createHash('md5');
  const written = writeImage(namespace, options, (bytes) => {
    hash.update(bytes);
    for (const file of files) writeFileSync(file, bytes);
  });
  return { ...written, txid: options.txid, md5: hash.digest('hex') };
}
