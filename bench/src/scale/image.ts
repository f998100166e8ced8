import { resolve } from 'node:path';
import { runProgram } from '../peers/index.js';

const WRITER = resolve(import.meta.dirname, '../../../features/migration/dist/tests/main.js');

/** Writes a name directory of Apache's namenode with this many files. Returns the size of the image in bytes. */
export async function writeNameDirectory(directory: string, files: number): Promise<number> {
  return Number(await runProgram(process.execPath, [WRITER, directory, String(files)]));
}
