import { resolve } from 'node:path';
import { runProgram } from '../peers/index.js';
import { FILE_BYTES } from './layout.js';

const WRITER = resolve(import.meta.dirname, '../../../features/migration/dist/tests/main.js');

/** Each file has one block or one block group. */
export interface FsImageShape {
  /** The number of files, from the first on, that are striped. */
  readonly groups?: number;
  /** The length of each replica and internal block. */
  readonly replicaBytes?: number;
}

/** Writes a name directory of Apache's namenode with this many files. Returns the size of the image in bytes. */
export async function writeNameDirectory(
  directory: string,
  files: number,
  { groups = 0, replicaBytes = FILE_BYTES }: FsImageShape = {},
): Promise<number> {
  return Number(await runProgram(process.execPath, [WRITER, directory, ...[files, groups, replicaBytes].map(String)]));
}
