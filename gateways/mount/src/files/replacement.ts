import type { Clock, Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient } from '@rfs/client/dfs';
import { errnoOfFailure } from '@rfs/client/errno';
import type { ErrnoError } from '../fuse/index.js';
import type { OpenFileHandle } from './handle.js';
import { checkHoleSize, zeroChunks } from './holes.js';
import type { Inode } from './inodes.js';
import type { Spool, SpoolFile } from './spool.js';
import { StagedFile } from './staging.js';

/** What the open files of a mount share. */
export interface OpenFileDeps {
  readonly spool: Spool;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * The new content of a file, which the cluster sees only when it is published. The content is in the local spool. If it
 * outgrows the spool and all writes were sequential, it overflows to its staged file. The methods must not run
 * concurrently.
 */
export class PendingFileReplacement {
  /** The time of the last change that is not published. */
  modifiedMs: number | undefined;
  /** The handle that truncated the file to zero, until the new content is published. */
  rewriter: OpenFileHandle | undefined;
  /** True while no write began before the end of the content. */
  isAscending = true;
  /** The user who began the replacement. Only this user stages it, because the owner of a staged file can read it. */
  readonly client: DfsClient;
  private readonly inode: Inode;
  /** The file's parent directory when the replacement began. */
  private readonly directory: Inode;
  private readonly spooled: SpoolFile;
  private readonly deps: OpenFileDeps;
  private overflow: { readonly staged: StagedFile; readonly refusal: ErrnoError } | undefined;
  /** The staged file length for which the last quota check succeeded. */
  private allowedBytes = -1;

  constructor(client: DfsClient, inode: Inode, directory: Inode, spooled: SpoolFile, deps: OpenFileDeps) {
    this.client = client;
    this.inode = inode;
    this.directory = directory;
    this.spooled = spooled;
    this.deps = deps;
  }

  get lengthBytes(): number {
    return (this.overflow?.staged ?? this.spooled).lengthBytes;
  }

  get isSpooled(): boolean {
    return this.overflow === undefined;
  }

  read(offset: number, buffer: Uint8Array): Promise<Uint8Array> {
    return (this.overflow?.staged ?? this.spooled).read(offset, buffer);
  }

  /** Throws the error that publishing would now fail with because of permissions, safe mode or quotas. */
  async check(lengthBytes = this.lengthBytes): Promise<void> {
    if (!this.isSpooled) return;
    await this.inode.checkWrite(this.client, { isStaged: true, lengthBytes });
    this.allowedBytes = lengthBytes;
  }

  /** Makes room for a write, or refuses it. The content stays as it is in both cases, unless it overflows. */
  async prepare(offset: number, endBytes: number): Promise<void> {
    const { overflow, spooled, lengthBytes } = this;
    const refusal = overflow?.refusal ?? (await spooled.reserve(endBytes));
    if (refusal === undefined) return this.checkQuota(Math.max(endBytes, lengthBytes));
    if (!this.isAscending || offset < lengthBytes) throw refusal;
    checkHoleSize(offset, lengthBytes);
    if (overflow !== undefined) return;
    this.overflow = { staged: await this.stage(), refusal };
    await spooled.clear();
  }

  /** Writes bytes at an offset. Call `prepare` first. */
  async write(offset: number, bytes: Uint8Array): Promise<void> {
    const staged = this.overflow?.staged;
    this.modifiedMs = Math.floor(this.deps.clock.nowMs());
    this.isAscending &&= offset >= this.lengthBytes;
    if (staged === undefined) return this.spooled.write(offset, bytes);
    for (const piece of zeroChunks(offset - staged.lengthBytes)) await staged.write(piece);
    await staged.write(bytes);
  }

  /** Truncates the content. Call `prepare` first, as for a write at `lengthBytes`. */
  async shorten(lengthBytes: number): Promise<void> {
    this.modifiedMs = Math.floor(this.deps.clock.nowMs());
    this.isAscending ||= lengthBytes === 0;
    await this.spooled.resize(lengthBytes);
  }

  /** Stores the content durably, if the file still has `ifVersion`. Returns the new version. */
  async publish(ifVersion: string): Promise<string> {
    const staged = this.overflow?.staged ?? (await this.stage(this.lengthBytes));
    const version = await staged.publish(ifVersion);
    this.modifiedMs = undefined;
    this.rewriter = undefined;
    this.allowedBytes = -1;
    return version;
  }

  /** Deletes the staged file of an overflow that is not published. */
  async discard(): Promise<void> {
    if (this.modifiedMs !== undefined) await this.overflow?.staged.discard();
  }

  /** Checks the quotas. A growing file is checked for twice its length, so that few writes need a namenode call. */
  private async checkQuota(lengthBytes: number): Promise<void> {
    if (lengthBytes <= this.allowedBytes) return;
    await this.check(2 * lengthBytes).catch((error) => {
      if (!(error instanceof FailureError && errnoOfFailure(error.failure) === 'EDQUOT')) throw error;
      return this.check(lengthBytes);
    });
  }

  /** A staged file with the spooled bytes. `lengthBytes` is undefined if more will be written. */
  private stage(lengthBytes?: number): Promise<StagedFile> {
    const { client, inode: target, deps } = this;
    const directory = target.place?.parent ?? this.directory;
    return StagedFile.create({ client, target, directory, random: deps.random }, this.spooled.pieces(), lengthBytes);
  }
}
