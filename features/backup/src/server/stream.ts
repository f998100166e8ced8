import { once } from 'node:events';
import { PassThrough, type Readable } from 'node:stream';
import { FailureError, isFailure } from '@rfs/base/failure';
import type { BackupService } from '@rfs/namenode/federation';
import { runTask, type Task, waitForCallback } from '@rfs/namenode/runtime';
import { failure } from '@rfs/protocol/exceptions';

/** The maximum read-ahead for a slow reader. */
const BUFFER_BYTES = 2 << 20;

const UNWANTED = failure('InterruptedIOException', 'The client stopped reading the backup');

/**
 * Begins a backup, and resolves to its bytes when the states of all nameservices are pinned. The bytes are produced on
 * demand, and `destroy` cancels the backup. Rejects with FailureError. A later failure is an error of the stream.
 */
export async function openBackupStream(backups: Pick<BackupService, 'take'>, isSecure: boolean): Promise<Readable> {
  const stream = new PassThrough({ highWaterMark: BUFFER_BYTES });
  const begun = once(stream, 'readable');
  let resume: (() => void) | undefined;
  const wake = (): void => {
    const waiting = resume;
    resume = undefined;
    waiting?.();
  };
  // Without a listener, an error before the first read would crash the namenode. The reader still gets the error.
  stream.on('drain', wake).on('close', wake).on('error', wake);
  function* write(bytes: Uint8Array): Task<void> {
    if (stream.destroyed) throw new FailureError(UNWANTED);
    if (stream.write(bytes)) return;
    yield* waitForCallback<void>((done) => {
      resume = done;
    });
  }
  runTask(backups.take(isSecure, write), (result) => {
    if (isFailure(result)) stream.destroy(new FailureError(result));
    else stream.end();
  });
  await begun;
  return stream;
}
