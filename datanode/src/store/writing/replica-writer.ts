import { Blake3 } from '@rfs/base/checksum';
import { continueCrc } from '../content/chunk-sums.js';
import type { ReadyTail } from '../content/tail.js';
import type { BlockFile, Files } from '../disk/files.js';
import { type ChecksumFormat, encodeMetaHeader, META_HEADER_BYTES, sumBytes } from '../disk/meta-header.js';
import { borrowedFile } from '../disk/node-files.js';
import type { QueuedFiles } from '../disk/queued-files.js';
import type { OpenReplica, ReplicaPaths } from '../open-replica.js';
import { ReplicaLengths } from '../replica-lengths.js';

/** Is told about the progress of a writer, in order. */
export interface WriteListener {
  /** Everything below `lengthBytes` is on disk, or a sync is complete. */
  written(lengthBytes: number): void;
  /** The disk has refused a write, and nothing more is written. */
  failed(error: Error): void;
}

/** What another thread needs to write a replica. */
export interface LentWriter {
  /** The data folder that contains the replica. */
  readonly folder: string;
  /** The descriptors of the files. */
  readonly data: number;
  readonly meta: number;
  readonly format: ChecksumFormat;
  /** The CRC of the partial chunk at the end; 0 at a chunk boundary. */
  readonly tail: number;
  /** True when the files are empty, and the header of the checksums is not written yet. */
  readonly isNew: boolean;
  /** The memory of {@link ReplicaLengths}. */
  readonly lengths: Float64Array;
}

/**
 * Writes the data and checksums of a replica in order. Packets that arrive in one turn of the event loop, or while a
 * write is running, are written together. This is because the length of a packet is not a multiple of a page, so single
 * packets cost the page cache twice as much. In each batch the data is written first. So after a crash, the last
 * checksum matches the beginning of the data on disk, which recovery can find.
 */
export class ReplicaWriter {
  private readonly files: Pick<Files, 'endOfTurn'>;
  private readonly replica: ReplicaLengths;
  private readonly format: ChecksumFormat;
  private readonly data: BlockFile;
  private readonly meta: BlockFile;
  private readonly listener: WriteListener;
  /** Null when this writer has not written the replica from its first byte. */
  private readonly hasher: Blake3 | null;
  private running = false;
  private failure: Error | null = null;
  private pendingData: Uint8Array[] = [];
  private pendingSums: Uint8Array[] = [];
  private pendingSumsAt: number;
  private pendingSumsEnd: number;
  /** How many syncs were requested and completed so far. */
  private syncsWanted = 0;
  private synced = 0;
  /** The end of the data that was passed to the writer. */
  private queuedBytes: number;
  /** The CRC of the partial chunk at `queuedBytes`; 0 at a chunk boundary. */
  private queuedTail: number;
  private readonly idle: (() => void)[] = [];

  private constructor(
    files: Pick<Files, 'endOfTurn'>,
    replica: ReplicaLengths,
    format: ChecksumFormat,
    data: BlockFile,
    meta: BlockFile,
    tail: number,
    listener: WriteListener,
  ) {
    this.files = files;
    this.replica = replica;
    this.format = format;
    this.data = data;
    this.meta = meta;
    this.listener = listener;
    this.queuedBytes = replica.onDiskBytes;
    this.queuedTail = tail;
    this.hasher = replica.onDiskBytes === 0 ? new Blake3() : null;
    this.pendingSumsAt = META_HEADER_BYTES + Math.floor(this.queuedBytes / format.bytesPerChecksum) * sumBytes(format);
    this.pendingSumsEnd = this.pendingSumsAt;
  }

  /** Creates the files of a new replica, and a writer for them. */
  static async create(
    files: Files,
    replica: OpenReplica,
    format: ChecksumFormat,
    listener: WriteListener,
  ): Promise<ReplicaWriter> {
    const { data, meta } = await openBoth(files, await replica.paths(), 'create');
    replica.format = format;
    return new ReplicaWriter(files, replica, format, data, meta, 0, listener).withHeader();
  }

  /**
   * Creates a writer that continues at the end of a replica.
   * @param paths the current paths of its files, which may be moved later
   */
  static async resume(
    files: Files,
    replica: OpenReplica,
    paths: ReplicaPaths,
    { format, crc }: ReadyTail,
    listener: WriteListener,
  ): Promise<ReplicaWriter> {
    const { data, meta } = await openBoth(files, paths, 'update');
    replica.format = format;
    return new ReplicaWriter(files, replica, format, data, meta, crc, listener);
  }

  /** Creates a writer for a replica whose files the main thread has opened, and will close. */
  static borrow(files: QueuedFiles, lent: LentWriter, listener: WriteListener): ReplicaWriter {
    const { folder, format, tail, isNew } = lent;
    const open = (descriptor: number) => files.queued(folder, borrowedFile(descriptor), false);
    const lengths = new ReplicaLengths(lent.lengths);
    const writer = new ReplicaWriter(files, lengths, format, open(lent.data), open(lent.meta), tail, listener);
    return isNew ? writer.withHeader() : writer;
  }

  /**
   * Lets another thread write the replica. It must be done before this writer is closed, and nothing may be appended
   * here.
   */
  lend(folder: string): LentWriter {
    return {
      folder,
      data: this.data.descriptor,
      meta: this.meta.descriptor,
      format: this.format,
      tail: this.queuedTail,
      isNew: this.pendingSums.length > 0,
      lengths: this.replica.share(),
    };
  }

  get lengthBytes(): number {
    return this.queuedBytes;
  }

  /**
   * Appends `data` at the end.
   * @param sums the checksums of all chunks, beginning with the one that contains the current end. They and `data` must
   * not change until they are written
   */
  append(data: Uint8Array, sums: Uint8Array): void {
    const { bytesPerChecksum } = this.format;
    const size = sumBytes(this.format);
    const sumsAt = META_HEADER_BYTES + Math.floor(this.queuedBytes / bytesPerChecksum) * size;
    this.queuedBytes += data.length;
    this.replica.receivedBytes = this.queuedBytes;
    if (this.queuedBytes % bytesPerChecksum === 0 || size === 0) this.queuedTail = 0;
    else this.queuedTail = new DataView(sums.buffer, sums.byteOffset).getUint32(sums.length - size);
    this.hasher?.update(data);
    this.pendingData.push(data);
    if (sumsAt < this.pendingSumsEnd && this.pendingSums.length > 0) this.dropLastSum(size);
    if (this.pendingSums.length === 0) this.pendingSumsAt = sumsAt;
    if (sums.length > 0) this.pendingSums.push(sums);
    this.pendingSumsEnd = sumsAt + sums.length;
    this.start();
  }

  /**
   * The CRC of the partial chunk at the end together with `data`. Needed when the checksum in a packet covers only
   * `data`.
   */
  sumAfter(data: Uint8Array): number {
    return continueCrc(this.format, data, this.queuedTail);
  }

  /**
   * Syncs everything that was passed to the writer so far. This is done when `syncsDone` has reached the returned
   * number.
   */
  sync(): number {
    this.syncsWanted++;
    this.start();
    return this.syncsWanted;
  }

  get syncsDone(): number {
    return this.synced;
  }

  /** Resolves when no write is running or waiting, also after a failure. */
  drained(): Promise<void> {
    if (!this.running) return Promise.resolve();
    return new Promise((resolve) => this.idle.push(resolve));
  }

  /** Waits for running writes and closes the files. */
  async close(): Promise<void> {
    await this.drained();
    this.failure ??= new Error('closed');
    await this.data.close();
    await this.meta.close();
  }

  /** The digest of the whole replica; null when another writer has written its beginning. */
  digest(): Uint8Array | null {
    return this.hasher === null ? null : this.hasher.digest();
  }

  private withHeader(): this {
    this.pendingSums.push(encodeMetaHeader(this.format));
    this.pendingSumsAt = 0;
    return this;
  }

  /** Drops the last checksum of a partial chunk, because a new one will overwrite it. */
  private dropLastSum(size: number): void {
    const last = this.pendingSums.pop()!;
    if (last.length > size) this.pendingSums.push(last.subarray(0, last.length - size));
  }

  private start(): void {
    if (this.running || this.failure !== null) return;
    if (this.pendingData.length === 0 && this.pendingSums.length === 0 && this.syncsWanted === this.synced) return;
    this.running = true;
    this.files.endOfTurn(this.writeBatch);
  }

  private readonly writeBatch = (): void => {
    const { pendingData: data, pendingSums: pieces, pendingSumsAt: position } = this;
    const batch = { endBytes: this.queuedBytes, sync: this.syncsWanted };
    this.pendingData = [];
    this.pendingSums = [];
    const written = (error: Error | null): void => {
      if (error !== null) this.fail(error);
      else this.syncFiles(batch);
    };
    const sums = pieces.length === 0 ? undefined : { descriptor: this.meta.descriptor, pieces, position };
    if (data.length > 0) this.data.write(data, this.replica.onDiskBytes, written, sums);
    else if (sums !== undefined) this.meta.write(pieces, position, written);
    else written(null);
  };

  private syncFiles(batch: Batch): void {
    if (batch.sync === this.synced) {
      this.finish(batch);
      return;
    }
    let running = 2;
    let failed: Error | null = null;
    const synced = (error: Error | null): void => {
      failed ??= error;
      if (--running > 0) return;
      if (failed !== null) this.fail(failed);
      else this.finish(batch);
    };
    this.data.sync(synced);
    this.meta.sync(synced);
  }

  private finish(batch: Batch): void {
    this.replica.advance(batch.endBytes);
    this.synced = batch.sync;
    this.running = false;
    this.start();
    this.listener.written(batch.endBytes);
    this.tellIdle();
  }

  private fail(error: Error): void {
    this.failure = error;
    this.running = false;
    this.pendingData = [];
    this.pendingSums = [];
    this.listener.failed(error);
    this.tellIdle();
  }

  private tellIdle(): void {
    if (this.running) return;
    for (const resume of this.idle.splice(0)) resume();
  }
}

/**
 * Opens the checksums first. Data without checksums next to it would count as a replica that is being moved, and a scan
 * would complete that move.
 */
async function openBoth(
  files: Files,
  paths: ReplicaPaths,
  mode: 'create' | 'update',
): Promise<{ data: BlockFile; meta: BlockFile }> {
  const meta = await files.open(paths.meta, mode);
  try {
    return { meta, data: await files.open(paths.data, mode) };
  } catch (error) {
    await meta.close();
    throw error;
  }
}

interface Batch {
  readonly endBytes: number;
  readonly sync: number;
}
