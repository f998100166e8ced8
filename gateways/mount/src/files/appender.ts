import { type Clock, pause } from '@rfs/base/env';
import type { DfsClient, DfsOutputStream } from '@rfs/client/dfs';
import { ErrnoError } from '../fuse/index.js';
import { zeroChunks } from './holes.js';
import { type Inode, statusOfFileOpenedForWrite } from './inodes.js';

/**
 * The polling interval for block recovery. After a truncate inside a block, the datanodes shorten their replicas when
 * they get the command with a heartbeat.
 */
const RECOVERY_POLL_MS = 50;
const RECOVERY_TIMEOUT_MS = 60_000;

/**
 * Streams to the end of a file, under its lease. Each block is synced when it ends, so a closed file is on disk. The methods
 * must not run at the same time.
 */
export class Appender {
  readonly stream: DfsOutputStream;
  /** The file length, including all bytes written so far. */
  lengthBytes: number;
  private flushedBytes: number;
  private syncedBytes: number;

  constructor(stream: DfsOutputStream, lengthBytes: number) {
    this.stream = stream;
    this.lengthBytes = lengthBytes;
    this.flushedBytes = lengthBytes;
    this.syncedBytes = lengthBytes;
  }

  /** Opens the file for append, which acquires the lease. */
  static async open(inode: Inode, client: DfsClient): Promise<Appender> {
    const options = { newBlock: inode.status.isErasureCoded, syncBlocks: true };
    const stream = await inode.withOwnerWrite(client, () => client.append(inode.address, options));
    inode.status = await statusOfFileOpenedForWrite(client, stream);
    return new Appender(stream, inode.status.lengthBytes);
  }

  /** Fills a hole before `offset` with zeros. */
  async write(offset: number, bytes: Uint8Array): Promise<void> {
    for (const piece of zeroChunks(offset - this.lengthBytes)) await this.stream.write(piece);
    await this.stream.write(bytes);
    this.lengthBytes = offset + bytes.length;
  }

  /** Lets new readers see all bytes of a replicated file. */
  async flush(): Promise<void> {
    if (this.flushedBytes < this.lengthBytes) await this.stream.hflush();
    this.flushedBytes = this.lengthBytes;
  }

  /** Like `flush`. The datanodes also sync the last block to disk, and the namenode learns the length. */
  async sync(): Promise<void> {
    if (this.syncedBytes < this.lengthBytes) await this.stream.hsync({ updateLength: true });
    this.flushedBytes = this.lengthBytes;
    this.syncedBytes = this.lengthBytes;
  }
}

/** Shortens a closed file with HDFS's own call, and waits for the datanodes. */
export async function truncateInPlace(
  inode: Inode,
  client: DfsClient,
  lengthBytes: number,
  clock: Clock,
): Promise<void> {
  let isDone = await inode.withOwnerWrite(client, () => client.truncate(inode.address, lengthBytes));
  const endMs = clock.monotonicMs() + RECOVERY_TIMEOUT_MS;
  for (; !isDone; isDone = await client.isFileClosed(inode.address)) {
    if (clock.monotonicMs() > endMs) throw new ErrnoError('EIO', 'the datanodes have not truncated the last block');
    await pause(clock, RECOVERY_POLL_MS);
  }
}
