import type { DfsClient, DfsOutputStream } from '@rfs/client/dfs';
import { Appender } from './appender.js';
import { limitHole, MAX_HOLE_BYTES } from './holes.js';
import type { Inode } from './inodes.js';
import { baseOf, type FileDeps, findReplaceable, Replacement, unlessIrreplaceable } from './replacement.js';

const ALL_BYTES = Number.MAX_SAFE_INTEGER;

/**
 * The changes of one file. Writes at its end stream through the appender. Any other change begins a replacement, which
 * takes all changes until it is published. The methods must not run at the same time.
 */
export class Writer {
  /** How many handles write. */
  handles = 0;
  /** While there is one, the appender has no lease. */
  replacement: Replacement | undefined;
  private readonly inode: Inode;
  private readonly deps: FileDeps;
  private readonly appender: Appender;
  /** Bytes that a program has written are lost or refused. So all further calls fail too, until `end`. */
  private failure: { readonly error: unknown } | undefined;

  /** @param created the stream of a file that is new */
  constructor(inode: Inode, deps: FileDeps, created?: DfsOutputStream) {
    this.inode = inode;
    this.deps = deps;
    this.appender = new Appender(inode, deps.clock, created);
  }

  /** The length with all written bytes. Undefined while the cluster knows it. */
  get lengthBytes(): number | undefined {
    return this.replacement?.lengthBytes ?? this.appender.lengthBytes;
  }

  /** @param offset undefined for O_APPEND: wherever the file ends */
  async write(client: DfsClient, offset: number | undefined, bytes: Uint8Array): Promise<void> {
    this.check();
    await this.takeOver(client);
    if (this.replacement === undefined && (await this.append(client, offset, bytes))) return;
    const replacement = this.replacement ?? (await this.spoolForWrite(client, offset ?? 0));
    await this.guarded(async () => {
      limitHole(offset ?? 0, replacement.lengthBytes);
      await replacement.write(offset ?? replacement.lengthBytes, bytes);
    });
  }

  /** Shortens the file, or adds zeros. A file that cannot be spooled is changed in place, at once. */
  async resize(client: DfsClient, lengthBytes: number): Promise<void> {
    this.check();
    const { appender, inode } = this;
    if (lengthBytes === this.lengthBytes) return;
    await this.takeOver(client);
    if (this.replacement?.isSpooled === false) await this.complete(client);
    if (this.replacement === undefined) {
      await this.guarded(() => appender.close());
      await inode.refresh(client);
    }
    const oldBytes = this.lengthBytes ?? inode.status.lengthBytes;
    limitHole(lengthBytes, oldBytes);
    if (lengthBytes !== oldBytes && Math.min(lengthBytes, oldBytes) <= this.deps.spool.options.maxFileBytes)
      this.replacement ??= await this.spoolIfReplaceable(client, lengthBytes);
    if (this.replacement !== undefined) return this.replacement.resize(lengthBytes);
    if (lengthBytes <= oldBytes) return appender.truncate(client, lengthBytes);
    await appender.open(client);
    await this.guarded(() => appender.extend(lengthBytes).then(() => appender.close()));
  }

  /** Lets readers in the cluster see the bytes that were appended. */
  flush(): Promise<void> {
    return this.guarded(() => this.appender.flush());
  }

  /** Makes all changes durable, except another user's replacement. The appender keeps the lease. */
  async sync(client: DfsClient): Promise<void> {
    this.check();
    if (this.isReplacedByOther(client)) return;
    await this.guarded(async () => {
      await this.appender.sync();
      await this.replacement?.publish();
    });
    // What follows a sequential rewrite is likely an append, which need not upload the file again.
    const { isSequential = false, isSpooled = true, isUnlinked = false } = this.replacement ?? {};
    if ((isSequential || !isSpooled) && !isUnlinked) await this.dropReplacement();
  }

  /** Like `sync`, and gives the lease back. */
  async complete(client: DfsClient): Promise<void> {
    await this.guarded(() => this.appender.close());
    await this.sync(client);
  }

  /** After the last handle that writes. No program is left that could be told of a failure. */
  async end(client: DfsClient): Promise<void> {
    try {
      if (this.failure === undefined) await this.complete(this.replacement?.author ?? client);
    } finally {
      this.failure = undefined;
    }
    if (!this.replacement?.isUnlinked) await this.dropReplacement();
  }

  /** Copies the file into the spool before it is deleted, so that its handles can go on. */
  async spoolForUnlink(client: DfsClient): Promise<Replacement | undefined> {
    if (this.replacement !== undefined) return undefined;
    await this.guarded(() => this.appender.close());
    return Replacement.begin(this.inode, this.deps, client, undefined, ALL_BYTES);
  }

  /**
   * The file was deleted through this mount. Nobody else needs its bytes, so closing it does not fail.
   * @param copy from `spoolForUnlink`
   */
  async unlinked(copy: Replacement | undefined): Promise<void> {
    this.appender.abort();
    if (this.replacement?.isSpooled === false) await this.dropReplacement();
    this.replacement ??= copy;
    this.replacement?.unlink();
  }

  /** Frees the spool. Changes that are not published are lost. */
  async dropReplacement(): Promise<void> {
    const { replacement } = this;
    this.replacement = undefined;
    await replacement?.close();
  }

  /** True while a replacement that another user has begun can still be published. */
  isReplacedByOther({ user }: DfsClient): boolean {
    const { replacement } = this;
    return replacement !== undefined && !replacement.isUnlinked && replacement.author.user !== user;
  }

  /** Publishes and ends another user's replacement, so that no staged file has the bytes of two users. */
  private async takeOver(client: DfsClient): Promise<void> {
    if (!this.isReplacedByOther(client)) return;
    await this.sync((this.replacement as Replacement).author);
    await this.dropReplacement();
  }

  /** Returns false, and writes nothing, if the write cannot stream. */
  private async append(client: DfsClient, offset: number | undefined, bytes: Uint8Array): Promise<boolean> {
    const { appender, inode } = this;
    const isFirst = appender.lengthBytes === undefined;
    const streams = (lengthBytes: number) => this.streams(client, (offset ?? lengthBytes) - lengthBytes, lengthBytes);
    // The lease is not taken in vain, because that changes the modification time.
    if (isFirst && !(await streams(inode.status.lengthBytes))) return false;
    if (!(await streams(await appender.open(client)))) return false;
    await this.guarded(() => appender.extend(offset ?? 0).then(() => appender.write(bytes)));
    // Shells ignore an error of close(2). So `echo x >> log` must learn here that the cluster takes no bytes.
    if (isFirst && !inode.status.isErasureCoded) await this.flush();
    return true;
  }

  /** A write at the end streams. One after a hole does so only if the file cannot be spooled: the hole may be filled later. */
  private async streams(client: DfsClient, holeBytes: number, lengthBytes: number): Promise<boolean> {
    if (holeBytes <= 0 || holeBytes > MAX_HOLE_BYTES) return holeBytes === 0;
    if (lengthBytes > this.deps.spool.options.maxFileBytes) return true;
    return (await findReplaceable(this.inode, client).catch(unlessIrreplaceable)) === undefined;
  }

  /** Begins a replacement for a write that is not at the end of the file. */
  private async spoolForWrite(client: DfsClient, offset: number): Promise<Replacement> {
    const { appender, inode } = this;
    // Another handle may be a logger, whose bytes are right whatever becomes of this write.
    const isSpoiledByRefusal = appender.lengthBytes !== undefined && this.handles === 1;
    const { hasOnlyUnsynced } = appender;
    await this.guarded(() => appender.close());
    try {
      limitHole(offset, inode.status.lengthBytes);
      this.replacement = await Replacement.begin(inode, this.deps, client, await baseOf(inode, client), ALL_BYTES);
      return this.replacement;
    } catch (error) {
      if (!isSpoiledByRefusal) throw error;
      // What was streamed lacks this write, but would look like a whole file.
      if (hasOnlyUnsynced) await Promise.allSettled([this.resize(client, 0).then(() => this.complete(client))]);
      return this.guarded(() => Promise.reject(error));
    }
  }

  private async spoolIfReplaceable(client: DfsClient, keptBytes: number): Promise<Replacement | undefined> {
    const base = await baseOf(this.inode, client).catch(unlessIrreplaceable);
    return base && Replacement.begin(this.inode, this.deps, client, base, keptBytes).catch(unlessIrreplaceable);
  }

  private check(): void {
    if (this.failure !== undefined) throw this.failure.error;
  }

  /** After an error in `work`, nothing that was written before is published. */
  private async guarded<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      // truncate(2) has no handle, whose end would forget the failure.
      if (this.handles > 0) this.failure = { error };
      this.appender.abort();
      if (!this.replacement?.isUnlinked) await this.dropReplacement();
      throw error;
    }
  }
}
