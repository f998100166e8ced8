import type { Clock, Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient } from '@rfs/client/dfs';
import { ErrnoError } from '../fuse/index.js';
import { zeros } from './holes.js';
import { Access, type Inode } from './inodes.js';
import { type Spool, SpoolFile } from './spool.js';
import { StagedFile } from './staging.js';

/** What the open files of a mount share. */
export interface FileDeps {
  readonly spool: Spool;
  readonly clock: Clock;
  readonly random: Random;
}

/** The content that a replacement may replace. */
interface Base {
  readonly version: string;
  /** Where the file was when the replacement began. */
  readonly directory: Inode;
}

/**
 * The new content of a file, which the cluster sees only when it is published. It is in the spool. A sequential rewrite
 * that outgrows `maxFileBytes` moves on to its staged file, and so does a sparse file that outgrows the whole spool. The
 * methods must not run at the same time.
 */
export class Replacement {
  /** The time of the last change that is not published. Undefined when there is none. */
  modifiedMs: number | undefined;
  /** True while the content was written in order from its first byte. */
  isSequential = false;
  /** True while no write began before the end of the content. */
  private isAscending = true;
  /** The user who began the replacement. Only this user stages and publishes it, because the owner of a staged file can read it. */
  readonly author: DfsClient;
  private readonly inode: Inode;
  private readonly deps: FileDeps;
  private content: SpoolFile | StagedFile;
  /** Undefined for a deleted file, which is never published. */
  private base: Base | undefined;

  private constructor(inode: Inode, deps: FileDeps, author: DfsClient, content: SpoolFile, base: Base | undefined) {
    this.author = author;
    this.inode = inode;
    this.deps = deps;
    this.content = content;
    this.base = base;
  }

  /**
   * Copies the first `keptBytes` of the file, or all that it has, into the spool. Throws EFBIG if that is more than
   * `maxFileBytes`.
   * @param base from `baseOf`; undefined for a file that is about to be deleted
   */
  static async begin(inode: Inode, deps: FileDeps, client: DfsClient, base: Base | undefined, keptBytes: number) {
    const input = keptBytes > 0 ? await client.open(inode.address) : undefined;
    const { maxFileBytes } = deps.spool.options;
    if (Math.min(keptBytes, input?.lengthBytes ?? 0) > maxFileBytes) throw tooLarge(maxFileBytes);
    const file = await deps.spool.create();
    try {
      for await (const piece of input?.stream(0, keptBytes) ?? []) await file.write(file.lengthBytes, piece);
    } catch (error) {
      await file.close();
      throw error;
    }
    const replacement = new Replacement(inode, deps, client, file, base);
    replacement.isSequential = keptBytes === 0;
    return replacement;
  }

  get lengthBytes(): number {
    return this.content.lengthBytes;
  }

  /** False when the content has left the spool. Then it can only be appended to, and published. */
  get isSpooled(): boolean {
    return this.content instanceof SpoolFile;
  }

  get isUnlinked(): boolean {
    return this.base === undefined;
  }

  /** The file was deleted. */
  unlink(): void {
    this.base = undefined;
  }

  /** True when the spool only has a copy of content that others have changed since. */
  async isOutdated(client: DfsClient): Promise<boolean> {
    if (this.base === undefined || this.modifiedMs !== undefined) return false;
    const entry = await client.entries.get(this.inode.address);
    return entry !== undefined && (entry.isOpen || entry.version !== this.base.version);
  }

  read(offset: number, sizeBytes: number): Promise<Uint8Array> {
    return this.spooled().read(offset, sizeBytes);
  }

  async write(offset: number, bytes: Uint8Array): Promise<void> {
    const { content, base, deps } = this;
    this.modifiedMs = Math.floor(deps.clock.nowMs());
    this.isSequential &&= offset === content.lengthBytes;
    this.isAscending &&= offset >= content.lengthBytes;
    const endBytes = offset + bytes.length;
    // A program that has skipped bytes may come back for them, so its file stays in the spool as long as it fits.
    const mustLeave = this.isSequential || !this.isSpooled || endBytes - content.lengthBytes > deps.spool.freeBytes;
    const streams = this.isAscending && mustLeave && endBytes > deps.spool.options.maxFileBytes;
    if (!streams || base === undefined) return this.spooled().write(offset, bytes);
    const staged = await this.staged(base);
    this.content = staged;
    if (content instanceof SpoolFile) await content.close();
    for (const piece of zeros(offset - staged.lengthBytes)) await staged.write(piece);
    await staged.write(bytes);
  }

  async resize(lengthBytes: number): Promise<void> {
    await this.spooled().resize(lengthBytes);
    this.modifiedMs = Math.floor(this.deps.clock.nowMs());
    this.isSequential = lengthBytes === 0;
    this.isAscending ||= this.isSequential;
  }

  /** Stores the changes durably, all or none. If that fails, the spooled bytes are kept, and the error says where. */
  async publish(): Promise<void> {
    const { inode, base } = this;
    if (base === undefined || this.modifiedMs === undefined) return;
    try {
      const staged = await this.staged(base, this.lengthBytes);
      this.base = { ...base, version: await staged.publish(base.version) };
    } catch (error) {
      throw await this.keptAfter(error as Error);
    }
    this.modifiedMs = undefined;
    inode.status = { ...inode.status, lengthBytes: this.lengthBytes };
  }

  /** Drops what is not published. */
  async close(): Promise<void> {
    if (this.content instanceof SpoolFile) await this.content.close();
    else if (this.modifiedMs !== undefined) await this.content.discard();
  }

  private spooled(): SpoolFile {
    if (this.content instanceof SpoolFile) return this.content;
    throw tooLarge(this.deps.spool.options.maxFileBytes);
  }

  /** A staged file with the whole content. `lengthBytes` is undefined if more will be written. */
  private async staged(base: Base, lengthBytes?: number): Promise<StagedFile> {
    const { content, inode: target, author: client } = this;
    if (content instanceof StagedFile) return content;
    const directory = target.place?.parent ?? base.directory;
    return StagedFile.create({ client, target, directory, random: this.deps.random }, content.pieces(), lengthBytes);
  }

  private async keptAfter(error: Error): Promise<Error> {
    if (this.content instanceof StagedFile)
      return new UnpublishedError('The written bytes were too many to keep', { cause: error });
    const kept = await this.deps.spool.keep(this.content, this.inode.status.fileId).then(
      (path) => `The written bytes are kept in ${path}`,
      (cause: Error) => `The written bytes could not be kept: ${cause.message}`,
    );
    return new UnpublishedError(kept, { cause: error });
  }
}

/** Publishing has failed with the error `cause`. The message says what became of the spooled bytes. */
export class UnpublishedError extends Error {}

/**
 * Finds a file that this user can replace. Throws AccessControlException if they cannot stage a file beside it, and
 * UnsupportedOperationException on Apache's namenode.
 */
export async function findReplaceable(inode: Inode, client: DfsClient) {
  const directory = inode.place?.parent;
  if (directory === undefined) throw new ErrnoError('ESTALE');
  const [entry] = await Promise.all([
    client.entries.get(inode.address),
    client.checkAccess(directory.address, Access.WRITE),
  ]);
  return { entry, directory };
}

/** The content version of a file. Throws like `findReplaceable`, and EBUSY's exceptions while the file has a writer. */
export async function baseOf(inode: Inode, client: DfsClient): Promise<Base> {
  let { entry, directory } = await findReplaceable(inode, client);
  if (entry?.isOpen) {
    // Only a call that wants the lease tells a living writer from a dead one, whose file it recovers.
    await (await client.append(inode.address, { newBlock: true })).close();
    entry = await client.entries.get(inode.address);
  }
  if (entry === undefined) throw new ErrnoError('ESTALE');
  return { version: entry.version, directory };
}

/** For `catch` after `baseOf`: undefined if the file can be changed only in place. */
export function unlessIrreplaceable(error: unknown): undefined {
  const code = error instanceof FailureError && error.failure.code;
  if (code !== 'AccessControlException' && code !== 'UnsupportedOperationException') throw error;
  return undefined;
}

function tooLarge(maxFileBytes: number): ErrnoError {
  const reason = `a file of more than ${maxFileBytes} bytes can be written only at its end. Raise --spool-file-size`;
  return new ErrnoError('EFBIG', reason);
}
