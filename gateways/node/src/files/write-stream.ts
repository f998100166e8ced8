import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { WriteStreamOptions } from '../api/index.js';
import type { Session } from '../session/index.js';
import type { Writer } from './writer.js';

/**
 * A stream into a file, which it completes at its end. As in `node:fs`, a destroyed stream leaves the bytes that it has written.
 * Only an aborted one does not wait for them.
 */
export function writeStream(session: Session, opening: Promise<Writer>, options: WriteStreamOptions): Writable {
  const { encoding: defaultEncoding, highWaterMark, signal } = options;
  let writer: Writer | undefined;
  const opened = opening.then((result) => {
    writer = result;
  });
  const writeAll = async (chunks: readonly { chunk: Buffer }[]): Promise<void> => {
    for (const { chunk } of chunks) await writer!.write(chunk);
  };
  const stream: Writable = new Writable({
    defaultEncoding,
    highWaterMark,
    signal,
    construct: (done) => void opened.then(() => done(), done),
    writev: (chunks, done) => void writeAll(chunks).then(() => done(), done),
    final: (done) => void writer!.close().then(() => done(), done),
    destroy(error, done) {
      if (error?.name === 'AbortError') writer?.abort();
      (writer?.close() ?? Promise.resolve()).then(
        () => done(error),
        (failure) => done(error ?? failure),
      );
    },
  });
  const forget = session.addWriter(async () => {
    // The user of a destroyed stream has its error already.
    if (!stream.destroyed) await finished(stream.writableEnded ? stream : stream.end());
  });
  return stream.once('close', forget);
}
