import { type FileHandle, mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FailureError } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import type { ExportListener, RunningExport } from '../export/exports.js';

/**
 * A temporary file for a query's table or an export's spool. It is unlinked, so no other process can open it and a
 * crash leaves nothing behind.
 */
export type TempExportFile = FileHandle;

/** The caller must close it. */
export async function openTempExportFile(): Promise<TempExportFile> {
  const directory = await mkdtemp(join(tmpdir(), 'rfs-query-'));
  return open(join(directory, 'table'), 'w+').finally(() => rm(directory, { recursive: true }));
}

/**
 * Writes an export to a file, and returns its length in bytes.
 * @throws FailureError if it is refused or longer than `maxBytes`; the reason of `signal`
 */
export async function writeExportToFile(
  file: TempExportFile,
  start: (listener: ExportListener) => RunningExport,
  maxBytes: number,
  signal: AbortSignal,
): Promise<number> {
  signal.throwIfAborted();
  let running: RunningExport | undefined;
  const written = new Promise<number>((resolve, reject) => {
    let length = 0;
    let writes = Promise.resolve();
    signal.addEventListener('abort', () => reject(signal.reason));
    running = start({
      begun: () => undefined,
      chunk: (bytes) => {
        length += bytes.length;
        if (length > maxBytes) return reject(refusalError('IllegalArgumentException', TOO_LARGE));
        writes = writes.then(() => file.appendFile(bytes)).then(() => running?.more(), reject);
      },
      ended: () => void writes.then(() => resolve(length)),
      refused: (refusal) => reject(new FailureError(refusal)),
      failed: reject,
    });
    running.more();
  });
  return written.finally(() => running?.stop());
}

const TOO_LARGE = 'The tables of this query are too large. Choose a deeper path, or use "rfs meta query"';
