import type { DfsClient, DfsOutputStream } from '@rfs/client/dfs';
import { ErrnoError } from '../fuse/index.js';
import { type Inode, statusOfWritten } from './inodes.js';

/** HDFS has no holes, so a gap is filled with zeros. This is the most that one system call may cause. */
const MAX_GAP_BYTES = 1024 ** 3;
const ZEROS = new Uint8Array(1024 * 1024);

/**
 * Writes at the end of one file. It takes the lease at the first write and gives it back at `close`, any number of
 * times. The methods must not run at the same time.
 */
export class Appender {
  /** True when written bytes are not yet visible to readers. */
  hasUnflushed = false;
  /** True when written bytes may not be on the disks of the datanodes. */
  private hasUnsynced = false;
  private readonly inode: Inode;
  private open: { readonly stream: DfsOutputStream; lengthBytes: number } | undefined;
  /** Bytes that a program has written may be lost. So all further calls fail too, until `reset`. */
  private failure: { readonly error: unknown } | undefined;

  /** @param created the stream of a file that is new */
  constructor(inode: Inode, created?: DfsOutputStream) {
    this.inode = inode;
    this.open = created && { stream: created, lengthBytes: 0 };
  }

  /** The length with all written bytes, while this has the lease. */
  get lengthBytes(): number | undefined {
    return this.open?.lengthBytes;
  }

  /** @param offset undefined for O_APPEND: wherever the file ends */
  async write(client: DfsClient, offset: number | undefined, bytes: Uint8Array): Promise<void> {
    this.check();
    // Refused before the lease is taken, which would change the modification time.
    this.requireEnd(offset, this.lengthBytes ?? this.inode.status.lengthBytes);
    const open = this.open ?? (await this.takeLease(client));
    this.requireEnd(offset, open.lengthBytes);
    const start = offset ?? open.lengthBytes;
    this.hasUnflushed = true;
    this.hasUnsynced = true;
    await this.guarded(async () => {
      for (let at = open.lengthBytes; at < start; at += ZEROS.length)
        await open.stream.write(ZEROS.subarray(0, start - at));
      await open.stream.write(bytes);
    });
    open.lengthBytes = start + bytes.length;
  }

  /** Lets new readers see all bytes. An erasure-coded file must be closed for this. */
  async flush(): Promise<void> {
    if (this.inode.status.isErasureCoded) return this.close();
    await this.guarded(async () => this.open?.stream.hflush());
    this.hasUnflushed = false;
  }

  /** Like `flush`. The datanodes also sync the last block to disk, and the namenode learns the length. */
  async sync(client: DfsClient): Promise<void> {
    this.check();
    if (this.inode.status.isErasureCoded) return this.close();
    if (!this.hasUnsynced) return;
    if (this.open === undefined) return this.syncCompleted(client);
    const { stream } = this.open;
    await this.guarded(() => stream.hsync({ updateLength: true }));
    this.hasUnflushed = false;
    this.hasUnsynced = false;
  }

  /** Completes the file, and gives the lease back. */
  async close(): Promise<void> {
    this.check();
    const { open, inode } = this;
    if (open === undefined) return;
    await this.guarded(() => open.stream.close());
    inode.status = { ...inode.status, lengthBytes: open.lengthBytes };
    this.abort();
  }

  /** Gives the lease back. Bytes that were not flushed are dropped. */
  abort(): void {
    this.open?.stream.abort();
    this.open = undefined;
    this.hasUnflushed = false;
  }

  /** Forgets a failure, when no program is left that could be told. */
  reset(): void {
    this.failure = undefined;
  }

  /** Only a writer can sync. No close(2) of a writer may follow, and the program may have set the time already. */
  private async syncCompleted(client: DfsClient): Promise<void> {
    const { inode } = this;
    await inode.refresh(client);
    const { modifiedMs, lengthBytes } = inode.status;
    await this.takeLease(client);
    await this.sync(client);
    await this.close();
    if (inode.status.lengthBytes !== lengthBytes) return;
    await inode.setTimes(client, modifiedMs, undefined);
    inode.status = { ...inode.status, modifiedMs };
  }

  private async takeLease(client: DfsClient): Promise<NonNullable<Appender['open']>> {
    const { inode } = this;
    const newBlock = inode.status.isErasureCoded;
    const stream = await inode.withOwnerWrite(client, () => client.append(inode.address, { newBlock }));
    // Others may have changed the file while nobody had the lease.
    inode.status = await statusOfWritten(client, stream);
    this.open = { stream, lengthBytes: inode.status.lengthBytes };
    return this.open;
  }

  private requireEnd(offset: number | undefined, lengthBytes: number): void {
    if (offset === undefined) return;
    if (offset < lengthBytes) {
      throw new ErrnoError(
        'ENOTSUP',
        `a write at byte ${offset} of ${lengthBytes}: files can be written only at their end`,
      );
    }
    if (offset - lengthBytes > MAX_GAP_BYTES) throw new ErrnoError('EFBIG', 'a hole of more than 1 GiB');
  }

  private check(): void {
    if (this.failure !== undefined) throw this.failure.error;
  }

  private async guarded(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.failure = { error };
      this.abort();
      throw error;
    }
  }
}
