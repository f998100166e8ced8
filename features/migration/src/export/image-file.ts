import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import type { ReadOnlyNamespace } from '@rfs/namenode/namespace';
import { type ImageWriteOptions, writeImage } from './image.js';

export interface WrittenImageInfo {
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
  namespace: ReadOnlyNamespace,
  options: ImageWriteOptions,
): WrittenImageInfo {
  const hash = createHash('md5');
  const written = writeImage(namespace, options, (bytes) => {
    hash.update(bytes);
    for (const file of files) writeFileSync(file, bytes);
  });
  return { ...written, txid: options.txid, md5: hash.digest('hex') };
}
