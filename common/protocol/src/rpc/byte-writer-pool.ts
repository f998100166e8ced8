import { ByteWriter } from '@rfs/base/bytes';

const FIRST_CAPACITY = 2048;
const LARGE_BYTES = 65536;
/** Writers with more memory than this are never kept. */
const MAX_BYTES = 1 << 20;
/** How many free writers are kept, and how many of them may be large. Together they have at most 80 MB. */
const MAX_FREE = 1024;
const MAX_LARGE = 16;

const free: ByteWriter[] = [];
let large = 0;

/**
 * An empty writer. All connections share the free ones, so idle connections need no memory.
 *
 * PERF: new memory for each long response would make V8 collect garbage of the whole heap every few thousand responses.
 */
export function acquireByteWriter(): ByteWriter {
  const writer = free.pop();
  if (writer === undefined) return new ByteWriter(FIRST_CAPACITY);
  if (writer.buffer.length > LARGE_BYTES) large--;
  return writer;
}

/** Gives a writer back whose bytes nobody needs any more. */
export function releaseByteWriter(writer: ByteWriter): void {
  const capacity = writer.buffer.length;
  if (free.length === MAX_FREE || capacity > MAX_BYTES) return;
  if (capacity > LARGE_BYTES) {
    if (large === MAX_LARGE) return;
    large++;
  }
  writer.reset();
  free.push(writer);
}
