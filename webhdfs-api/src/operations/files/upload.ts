import type { WritableFile } from '../operation.js';

/**
 * Writes the body of a request to a file and closes the file. The next piece is read when the file has accepted the
 * last one. If the body ends too early, the file keeps the received data, as with Apache's datanode
 * (HdfsWriter.channelInactive).
 */
export async function writeBodyToFile(body: AsyncIterable<Uint8Array>, file: WritableFile): Promise<void> {
  const chunks = body[Symbol.asyncIterator]();
  try {
    for (;;) {
      let next: IteratorResult<Uint8Array>;
      try {
        next = await chunks.next();
      } catch (error) {
        await file.close();
        throw error;
      }
      if (next.done === true) break;
      await writeOrAbort(file, next.value);
    }
  } finally {
    await chunks.return?.();
  }
  await file.close();
}

async function writeOrAbort(file: WritableFile, chunk: Uint8Array): Promise<void> {
  try {
    await file.write(chunk);
  } catch (error) {
    file.abort();
    throw error;
  }
}
