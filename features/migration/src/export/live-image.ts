import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { startThread } from '@rfs/base/threads';
import type { StoreLocation } from '@rfs/namenode/store';
import { fsImageFileName } from '../apache/image/index.js';
import type { WrittenImageInfo } from './image-file.js';

/** The methods of image-thread.ts. */
export interface ImageWriterThreadCalls {
  /** @param stopped shared memory that becomes 1 when the image is no longer wanted */
  write(location: StoreLocation, descriptor: number, scratchDirectory: string, stopped: Int32Array): WrittenImageInfo;
}

const THREAD = new URL('./image-thread.js', import.meta.url);

/**
 * Creates an image of a live store's durable state, in a worker thread. Apache's client needs the size first, so the
 * image is kept in an unlinked temporary file until `bytes` has been read or destroyed.
 * @param location the directory of the store, or the address of the remote store
 * @param signal stops the thread
 */
export async function createImageOfLiveStore(
  location: StoreLocation,
  signal: AbortSignal,
): Promise<WrittenImageInfo & { readonly name: string; readonly bytes: Readable }> {
  const directory = await mkdtemp(join(tmpdir(), 'rfs-image-'));
  const file = await open(join(directory, 'image'), 'w+').finally(() => rm(directory, { recursive: true }));
  const thread = startThread<ImageWriterThreadCalls>(THREAD);
  // Killing a thread inside LMDB's native code would abort the process.
  const stopped = new Int32Array(new SharedArrayBuffer(4));
  const stop = () => Atomics.store(stopped, 0, 1);
  signal.addEventListener('abort', stop);
  try {
    signal.throwIfAborted();
    const facts = await thread.channel.call('write', location, file.fd, tmpdir(), stopped);
    return { ...facts, name: fsImageFileName(facts.txid), bytes: file.createReadStream({ start: 0 }) };
  } catch (error) {
    await file.close();
    throw error;
  } finally {
    signal.removeEventListener('abort', stop);
    thread.close();
  }
}
