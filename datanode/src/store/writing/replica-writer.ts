import { assert } from '@rfs/base/assert';
import { Blake3 } from '@rfs/base/checksum';
import { continueCrc } from '../content/chunk-checksums.js';
import type { BlockFile, FileSystem, WriteCallback } from '../disk/file-system.js';
import { type ChecksumFormat, checksumBytesPerChunk } from '../disk/meta-header.js';
import { PREALLOCATION_BYTES } from '../disk/system-calls.js';
import type { WritableReplicaFiles } from './open-for-write.js';
import { WriteBuffer } from './write-buffer.js';
import type { SharedReplicaLengths } from './write-progress.js';

/** PERF: shared, because capturing a stack for each replica is expensive. */
const STOPPED = new Error('stopped');

/** PERF: writes to the page cache cost half as much if they begin and end at multiples of this size. */
const LARGE_PAGE_BYTES = 256 * 1024;

/** Receives the progress events of a writer, in order. */
export interface ReplicaWriteListener {
  /** The client to which the disk writes are attributed. The default is that of the files. */
  readonly client?: string | undefined;
  /** Called when a batch begins. */
  batchStarted?(): void;
  /** Called when all data below `lengthBytes` is on disk, or when a sync has completed. */
  written(lengthBytes: number): void;
  /** Called when a write has failed. Nothing more is written. */
  failed(error: Error): void;
}

/** What a writer needs of its replica. */
export interface ReplicaWriteTarget extends WritableReplicaFiles {
  readonly progress: SharedReplicaLengths;
  /** The `rbw` directory of the replica's volume. */
  readonly directory: string;
}

/**
 * Writes the data and checksums of a replica in order. Packets that arrive in one event-loop iteration, or while a
 * write is running, are written together. In each batch the data is written first. So after a crash, the last checksum
 * matches the beginning of the data on disk, which recovery can find. The checksum of a partial chunk is overwritten in
 * place. If that chunk has synced bytes, the new data is synced first: otherwise a power loss could leave a checksum
 * that verifies none of them.
 */
export class ReplicaWriter {
  readonly format: ChecksumFormat;
  readonly progress: SharedReplicaLengths;
  readonly data: BlockFile;
  readonly meta: BlockFile;
  private readonly files: FileSystem;
  private readonly directory: string;
  private readonly listener: ReplicaWriteListener;
  /** Null when this writer has not written the replica from its first byte. */
  private readonly hasher: Blake3 | null;
  private readonly buffer: WriteBuffer;
  private running = false;
  private failure: Error | null = null;
  /** The numbers of syncs that were requested, that the running batch covers, and that have completed. */
  private syncsWanted = 0;
  private syncing = 0;
  private synced = 0;
  /** Whether the directory entries of the files in `rbw` are unsynced, due to be synced, or synced. */
  private names: 'new' | 'due' | 'synced';
  /** The length that may be durable: what an earlier writer has left, or what the last sync has covered. */
  private syncedBytes: number;
  /** The CRC of the partial chunk at the end; 0 at a chunk boundary. */
  private tail: number;
  private keepsPartialPage = false;
  private readonly idle: (() => void)[] = [];

  constructor(files: FileSystem, target: ReplicaWriteTarget, listener: ReplicaWriteListener) {
    const { format, progress } = target;
    this.files = files;
    this.progress = progress;
    this.directory = target.directory;
    this.format = format;
    this.data = target.data;
    this.meta = target.meta;
    this.listener = listener;
    this.tail = target.crc;
    this.hasher = progress.onDiskBytes === 0 ? new Blake3() : null;
    this.buffer = new WriteBuffer(format, progress.onDiskBytes);
    this.names = target.isNew ? 'new' : 'synced';
    this.syncedBytes = progress.onDiskBytes;
    if (target.isNew) this.buffer.addHeader();
  }

  get lengthBytes(): number {
    return this.buffer.endBytes;
  }

  /**
   * Appends `data` at the end.
   * @param checksums the checksums of all chunks, beginning with the one that contains the current end. They and `data` must
   * not change until they are written
   */
  append(data: Uint8Array, checksums: Uint8Array): void {
    const { buffer } = this;
    const { bytesPerChecksum } = this.format;
    buffer.add(data, checksums);
    this.progress.receive(buffer.endBytes);
    if (buffer.endBytes % bytesPerChecksum === 0 || checksumBytesPerChunk(this.format) === 0) this.tail = 0;
    else this.tail = new DataView(checksums.buffer, checksums.byteOffset).getUint32(checksums.length - 4);
    this.hasher?.update(data);
    this.start();
  }

  /**
   * The CRC of the partial chunk at the end together with `data`. Needed when the checksum in a packet covers only
   * `data`.
   */
  sumAfter(data: Uint8Array): number {
    return continueCrc(this.format, data, this.tail);
  }

  /**
   * If `only` is true, writes only whole pages from now on. The remainder waits for more data, a sync, or a call with
   * false.
   */
  writeWholePages(only: boolean): void {
    this.keepsPartialPage = only && LARGE_PAGE_BYTES % this.format.bytesPerChecksum === 0;
    this.start();
  }

  /**
   * Syncs all data passed to the writer so far. The sync is complete when `syncsDone` reaches the returned number.
   * @param isLast true if the replica is finalized next, which syncs its directory entries at their final location
   */
  sync(isLast = false): number {
    if (!isLast && this.names === 'new') this.names = 'due';
    this.syncsWanted++;
    this.start();
    return this.syncsWanted;
  }

  /** True when the replica has or will have synced bytes. It must then be synced when it is finalized. */
  get hasSyncedBytes(): boolean {
    return this.syncedBytes > 0 || this.syncsWanted > 0;
  }

  /** What the running batch does. A batch that includes a sync counts as one. */
  get activity(): 'idle' | 'writing' | 'syncing' {
    if (!this.running) return 'idle';
    return this.syncsWanted > this.synced ? 'syncing' : 'writing';
  }

  get syncsDone(): number {
    return this.synced;
  }

  /** Resolves when no write is running or waiting, also after a failure. */
  drained(): Promise<void> {
    this.writeWholePages(false);
    if (!this.running) return Promise.resolve();
    return new Promise((resolve) => this.idle.push(resolve));
  }

  /** Waits for running writes, and releases preallocated space. Nothing more is written. The files stay open. */
  async stop(): Promise<void> {
    await this.drained();
    // After a failure, a write may still be running.
    const isPreallocated = this.failure === null && this.lengthBytes > PREALLOCATION_BYTES;
    this.failure ??= STOPPED;
    if (isPreallocated) await this.data.truncate(await this.data.sizeBytes());
  }

  /** Asserts what must hold before the last packet is acknowledged. The writer must have stopped. */
  assertComplete(): void {
    assert(this.progress.onDiskBytes === this.lengthBytes, 'a write is completed before all its bytes are on disk');
    const isSynced = this.synced === this.syncsWanted && this.syncedBytes === this.lengthBytes;
    assert(isSynced || !this.hasSyncedBytes, 'a replica with synced bytes is completed without a last sync');
  }

  /** The digest of the whole replica; null when another writer has written its beginning. */
  digest(): Uint8Array | null {
    return this.hasher === null ? null : this.hasher.digest();
  }

  /** The offset at which the next write would end. */
  private get dueBytes(): number {
    const { startBytes, endBytes } = this.buffer;
    if (!this.keepsPartialPage || this.syncsWanted > this.synced) return endBytes;
    return Math.max(startBytes, endBytes - (endBytes % LARGE_PAGE_BYTES));
  }

  private start(): void {
    const { buffer } = this;
    if (this.running || this.failure !== null) return;
    const isDue = this.keepsPartialPage ? this.dueBytes > buffer.startBytes : !buffer.isEmpty;
    if (!isDue && this.syncsWanted === this.synced) return;
    this.running = true;
    this.listener.batchStarted?.();
    this.files.endOfIteration(this.writeBatch);
  }

  private readonly writeBatch = (): void => {
    const { data, checksums: pieces, checksumsAt: position } = this.buffer.take(this.dueBytes);
    this.syncing = this.syncsWanted;
    const { client } = this.listener;
    const { onDiskBytes } = this.progress;
    const { bytesPerChecksum } = this.format;
    const writeChecksums = (done: WriteCallback) => this.meta.write(pieces, position, done, undefined, client);
    if (data.length === 0 && pieces.length === 0) this.written(null);
    else if (data.length === 0) writeChecksums(this.written);
    else if (pieces.length === 0) this.data.write(data, onDiskBytes, this.written, undefined, client);
    else if (onDiskBytes < Math.ceil(this.syncedBytes / bytesPerChecksum) * bytesPerChecksum) {
      // The first checksum replaces one that covers synced bytes.
      const checksumsWritten = this.unlessFailed(() => this.syncIfWanted([this.meta]));
      const dataSynced = this.unlessFailed(() => writeChecksums(checksumsWritten));
      const dataWritten = this.unlessFailed(() => this.data.sync(dataSynced, client));
      this.data.write(data, onDiskBytes, dataWritten, undefined, client);
    } else {
      this.data.write(data, onDiskBytes, this.written, { descriptor: this.meta.descriptor, pieces, position }, client);
    }
  };

  private readonly written = this.unlessFailed(() => this.syncIfWanted([this.data, this.meta]));

  private unlessFailed(next: () => void): WriteCallback {
    return (error) => (error === null ? next() : this.fail(error));
  }

  /** The first sync includes the directory, because the names of the files are new (BlockReceiver.flushOrSync). */
  private syncIfWanted(unsynced: readonly BlockFile[]): void {
    if (this.syncing === this.synced) {
      this.finish();
      return;
    }
    this.syncedBytes = this.buffer.startBytes;
    const isFirst = this.names === 'due';
    if (isFirst) this.names = 'synced';
    let running = unsynced.length + (isFirst ? 1 : 0);
    const synced = (error: Error | null): void => {
      if (this.failure !== null) return;
      if (error !== null) this.fail(error);
      else if (--running === 0) this.finish();
    };
    for (const file of unsynced) file.sync(synced, this.listener.client);
    if (isFirst) this.files.syncDirectory(this.directory).then(() => synced(null), synced);
  }

  private finish(): void {
    const { startBytes } = this.buffer;
    this.progress.advance(startBytes);
    this.synced = this.syncing;
    this.running = false;
    this.start();
    this.listener.written(startBytes);
    this.notifyIdle();
  }

  private fail(error: Error): void {
    this.failure = error;
    this.running = false;
    this.listener.failed(error);
    this.notifyIdle();
  }

  private notifyIdle(): void {
    if (this.running) return;
    for (const resume of this.idle.splice(0)) resume();
  }
}
