import { addAbortSignal, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { HdfsError, type WriteStreamOptions } from '../api/index.js';
import type { Session } from '../session/index.js';
import type { FileWriter } from './writer.js';

/**
 * A stream into a file, which it completes at its end. As in `node:fs`, a destroyed stream leaves the bytes that it has written.
 * Only an aborted one does not wait for them.
 * @param open its signal aborts with the stream
 */
export function writeStream(
  session: Session,
  open: (signal: AbortSignal) => Promise<FileWriter>,
  options: WriteStreamOptions,
): Writable {
  const { encoding: defaultEncoding, highWaterMark, signal } = options;
  let writer: FileWriter | undefined;
  const cancel = new AbortController();
  if (signal?.aborted) cancel.abort(signal.reason);
  const opened = open(cancel.signal).then((result) => {
    writer = result;
  });
  const sources = new Set<unknown>();
  let isCutOff = false;
  const cutOff = (): Error | null => {
    if (!isCutOff) return null;
    const reason = 'the file system was closed before the source of the stream had ended';
    return new HdfsError(reason, { code: 'EBADF', syscall: 'write', path: writer!.path });
  };
  const stream: Writable = new Writable({
    defaultEncoding,
    highWaterMark,
    // An aborted stream has already reported its error.
    construct: (done) =>
      void opened.then(
        () => done(),
        (error) => done(cancel.signal.aborted ? null : error),
      ),
    writev: (chunks, done) => void writer!.write(chunks.map(({ chunk }) => chunk)).then(() => done(), done),
    final: (done) => void writer!.close().then(() => done(cutOff()), done),
    destroy(error, done) {
      if (error?.name === 'AbortError') writer?.abort();
      (writer?.close() ?? Promise.resolve()).then(
        () => done(error),
        (failure) => done(error ?? failure),
      );
    },
  });
  // A Writable calls the `destroy` above only after `construct`, which is too late to cancel the opening.
  stream.destroy = (error, ...rest) => {
    if (error?.name === 'AbortError') cancel.abort(error.cause);
    return Writable.prototype.destroy.call(stream, error, ...rest);
  };
  if (signal !== undefined) addAbortSignal(signal, stream);
  const forget = session.addWriter(async () => {
    // A destroyed stream has already reported its error.
    if (stream.destroyed) return void (await Promise.allSettled([finished(stream)]));
    // A pipe drops the rest of its source without an error when the destination finishes.
    isCutOff = session.closed.aborted && !stream.writableEnded && sources.size > 0;
    await finished(stream.writableEnded ? stream : stream.end());
  });
  stream.on('pipe', (source) => sources.add(source)).on('unpipe', (source) => sources.delete(source));
  return stream.once('close', forget);
}
