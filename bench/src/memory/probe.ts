// Preloaded into every thread of the daemons by leaks.ts. The thread connects to RFS_PROBE_SOCKET, and responds to each
// line with a line of JSON: a `MemoryUsage`. A line that is not empty names a file to which a heap snapshot is written.
import { connect } from 'node:net';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { getHeapSpaceStatistics, writeHeapSnapshot } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import koffi from 'koffi';

/** The memory of one thread after a garbage collection. */
export interface MemoryUsage {
  readonly pid: number;
  /** The JavaScript heap without machine code. */
  readonly heapBytes: number;
  /** The bytes that the whole process has allocated with malloc and not freed. Only the main thread reports them. */
  readonly mallocBytes: number;
  /** The part of those that the thread's array buffers occupy. */
  readonly bufferBytes: number;
}

const mallinfo2 = koffi.load('libc.so.6').func('mallinfo2', koffi.struct({ fields: koffi.array('size_t', 10) }), []);
/** The positions of two fields in glibc's struct mallinfo2: the bytes in use in mapped regions, and in arenas. */
const [HBLKHD, UORDBLKS] = [4, 7];

const socket = connect(process.env.RFS_PROBE_SOCKET as string).unref();
createInterface({ input: socket }).on('line', (snapshotPath) => {
  if (snapshotPath !== '') writeHeapSnapshot(snapshotPath);
  globalThis.gc!();
  const { fields } = mallinfo2();
  const usage: MemoryUsage = {
    pid: process.pid,
    heapBytes: getHeapSpaceStatistics()
      .filter(({ space_name }) => !space_name.startsWith('code'))
      .reduce((sum, { space_used_size }) => sum + space_used_size, 0),
    mallocBytes: isMainThread ? Number(fields[HBLKHD]) + Number(fields[UORDBLKS]) : 0,
    bufferBytes: process.memoryUsage().arrayBuffers,
  };
  socket.write(`${JSON.stringify(usage)}\n`);
});
