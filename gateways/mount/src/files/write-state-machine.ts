import type { DfsClient, DfsOutputStream } from '@rfs/client/dfs';
import { isRefusal } from '@rfs/protocol/exceptions';
import { ErrnoError } from '../fuse/index.js';
import { Appender, truncateInPlace } from './appender.js';
import type { OpenFileHandle } from './handle.js';
import { checkHoleSize, MAX_HOLE_BYTES } from './holes.js';
import { AccessBits, type Inode } from './inodes.js';
import { RemoteFileContent } from './remote-content.js';
import { type OpenFileDeps, PendingFileReplacement } from './replacement.js';
import { SpoolFile } from './spool.js';

/** A larger file is copied into the spool only if there is no other way to change it. */
const CHEAP_COPY_BYTES = 256 * 1024 * 1024;
const NO_BYTES = new Uint8Array(0);

/** Where the content of an open file is. docs/contributing/mount.md has the states and their transitions. */
export type FileWriteState =
  | { readonly name: 'stored' }
  | { readonly name: 'appending'; readonly appender: Appender }
  | { readonly name: 'replacing'; readonly replacement: PendingFileReplacement }
  | { readonly name: 'unlinked' }
  | { readonly name: 'stale'; readonly reason: string };

/** The state of an open file, and its transitions. The methods must not run at the same time. */
export class WriteStateMachine {
  state: FileWriteState = { name: 'stored' };
  readonly stored: RemoteFileContent;
  /**
   * The content in the states `replacing` and `unlinked`. In other states the spool file is empty, and may hold a
   * reservation.
   */
  readonly spooled: SpoolFile;
  readonly handles = new Set<OpenFileHandle>();
  /** The handles whose changes the current appender or replacement has not finished. */
  readonly authors = new Set<OpenFileHandle>();
  /** True if the unfinished changes are from more than one handle, some of which may be closed already. */
  hasSeveralAuthors = false;
  /**
   * A modification time that was set explicitly after the last change. Finishing the change overwrites the time, so it
   * is reapplied afterwards.
   */
  touched: { readonly client: DfsClient; readonly modifiedMs: number } | undefined;
  private readonly inode: Inode;
  private readonly deps: OpenFileDeps;

  constructor(inode: Inode, deps: OpenFileDeps) {
    this.inode = inode;
    this.deps = deps;
    this.stored = new RemoteFileContent(inode);
    this.spooled = new SpoolFile(deps.spool);
  }

  get lengthBytes(): number {
    const { state } = this;
    if (state.name === 'appending') return state.appender.lengthBytes;
    if (state.name === 'replacing') return state.replacement.lengthBytes;
    return (state.name === 'unlinked' ? this.spooled : this.stored).lengthBytes;
  }

  /** The replacement, while it has changes that are not published. */
  get unpublished(): PendingFileReplacement | undefined {
    return this.state.name === 'replacing' && this.authors.size > 0 ? this.state.replacement : undefined;
  }

  /** True if a mapping has unfinished changes. Its program may have no descriptor left that could get an error. */
  get hasMappedChanges(): boolean {
    return [...this.authors].some(({ hasMapped }) => hasMapped);
  }

  /** Starts writing a newly created file through its output stream. */
  created(handle: OpenFileHandle, stream: DfsOutputStream): void {
    this.state = { name: 'appending', appender: new Appender(stream, 0) };
    this.authors.add(handle);
  }

  /** @param offset undefined for O_APPEND: wherever the file ends */
  async write(handle: OpenFileHandle, offset: number | undefined, bytes: Uint8Array): Promise<void> {
    const { name } = this.state;
    if (offset !== undefined) this.checkBase(handle);
    if (name === 'stored' || name === 'appending') {
      if (offset === undefined || (await this.streams(handle, offset, bytes.length)))
        return this.append(handle, offset, bytes);
      await this.beginReplacing(handle, Number.POSITIVE_INFINITY);
    }
    const { state, spooled } = this;
    const at = offset ?? this.lengthBytes;
    if (state.name !== 'replacing') return this.reserve(at + bytes.length).then(() => spooled.write(at, bytes));
    await state.replacement.prepare(at, at + bytes.length);
    this.changedBy(handle);
    await state.replacement.write(at, bytes);
  }

  /** Shortens the file, or adds zeros. */
  async resize(handle: OpenFileHandle, lengthBytes: number): Promise<void> {
    const { client } = handle;
    if (this.state.name === 'stored') await this.verifyClosed(handle);
    if (lengthBytes > this.lengthBytes) {
      if (handle.canMap) await this.prepareMapping(handle, lengthBytes);
      return this.write(handle, lengthBytes, NO_BYTES);
    }
    if (lengthBytes === this.lengthBytes) return;
    this.checkBase(handle);
    if (this.state.name === 'stored' || this.state.name === 'appending') {
      await this.finish();
      const isWorthCopy = lengthBytes <= CHEAP_COPY_BYTES || handle.canMap || this.inode.status.isErasureCoded;
      // A truncate to zero begins a rewrite, which must not lose the old content before the new one is complete.
      if (lengthBytes > 0 && !(isWorthCopy && (await this.canSpool(client, lengthBytes)))) {
        await truncateInPlace(this.inode, client, lengthBytes, this.deps.clock);
        this.stored.changed(undefined, lengthBytes);
        return this.stored.refresh(client);
      }
      await this.beginReplacing(handle, lengthBytes);
    }
    await this.shortenCopy(handle, lengthBytes);
  }

  /** O_TRUNC. The writes that follow replace the content in one step, even if the file was empty. */
  async beginRewrite(handle: OpenFileHandle): Promise<void> {
    const isEmpty = this.state.name === 'stored' && this.lengthBytes === 0;
    if (!(isEmpty && (await this.canSpool(handle.client, 0)))) return this.resize(handle, 0);
    await this.beginReplacing(handle, 0);
    await this.shortenCopy(handle, 0);
  }

  private async shortenCopy(handle: OpenFileHandle, lengthBytes: number): Promise<void> {
    const { state } = this;
    if (state.name !== 'replacing') return this.spooled.resize(lengthBytes);
    await state.replacement.prepare(lengthBytes, lengthBytes);
    this.changedBy(handle);
    if (lengthBytes === 0) state.replacement.rewriter ??= handle;
    await state.replacement.shorten(lengthBytes);
  }

  /** Lets readers in the cluster see the bytes that were appended, or with `isDurable` also syncs them. */
  async flush(isDurable = false): Promise<void> {
    const { state } = this;
    if (state.name !== 'appending') return;
    // The last block group of an erasure-coded file can be read only when the file is closed.
    if (this.inode.status.isErasureCoded) return this.finish();
    await this.orStale(() => (isDurable ? state.appender.sync() : state.appender.flush()));
  }

  /** Completes the append, or publishes the replacement. */
  async finish(): Promise<void> {
    const { state, stored, unpublished, touched, lengthBytes } = this;
    if (state.name === 'appending') {
      const { stream } = state.appender;
      await this.orStale(() => stream.close());
      stored.changed(stream.version, lengthBytes);
    } else if (unpublished !== undefined) {
      const publishing = unpublished.publish(stored.version as string);
      stored.changed(await publishing.catch((error) => this.abandon(error)), lengthBytes);
    }
    this.authors.clear();
    // A program that has only written sequentially is likely to append next, which needs no second upload of the file.
    if (state.name === 'appending' || unpublished?.isAscending) await this.enter({ name: 'stored' });
    this.touched = undefined;
    if (touched !== undefined) await this.inode.setTimes(touched.client, touched.modifiedMs, undefined);
  }

  /**
   * Fetches the file's status and content version. An unmodified spooled copy is dropped if another client has changed
   * the file.
   */
  async refresh(client: DfsClient, reads = false): Promise<void> {
    const { state, stored } = this;
    if (state.name === 'unlinked') return;
    if (state.name === 'appending' || this.unpublished !== undefined) {
      await Promise.all([this.inode.refresh(client), reads && client.checkAccess(this.inode.address, AccessBits.READ)]);
      if (reads) stored.reader = client;
      return;
    }
    const { foreignChanges } = stored;
    await stored.refresh(client, reads);
    if (stored.foreignChanges !== foreignChanges) await this.dropCopy();
  }

  /** True if this user can replace the content, and the spool has reserved this length. */
  async canSpool(client: DfsClient, lengthBytes: number): Promise<boolean> {
    const directory = this.inode.place?.parent;
    if (directory === undefined || (await this.spooled.reserve(lengthBytes)) !== undefined) return false;
    try {
      await Promise.all([
        client.entries.get(this.inode.address),
        client.checkAccess(directory.address, AccessBits.WRITE),
      ]);
      return true;
    } catch (error) {
      if (!isRefusal(error, 'AccessControlException', 'UnsupportedOperationException')) throw error;
      await this.releaseSpool();
      return false;
    }
  }

  /**
   * Runs a call that removes the file's name. If the file is then gone, its open handles continue in the spool.
   * @param remove returns true if the file is gone
   */
  async unlink(client: DfsClient, remove: () => Promise<boolean>): Promise<void> {
    const { state, stored, spooled, lengthBytes } = this;
    let hasCopy = state.name === 'replacing' && state.replacement.isSpooled;
    if ((state.name === 'stored' || state.name === 'appending') && (this.canMap || lengthBytes <= CHEAP_COPY_BYTES)) {
      // A file that cannot be copied to the spool is deleted anyway. Its handles then fail like those on other
      // machines.
      const copying = this.finish().then(() => stored.copyTo(spooled, lengthBytes, stored.reader ?? client));
      hasCopy = (await Promise.allSettled([copying]))[0].status === 'fulfilled';
    }
    try {
      if ((await remove()) && this.state.name !== 'stale') await this.enter({ name: hasCopy ? 'unlinked' : 'stored' });
    } finally {
      await this.releaseSpool();
    }
  }

  /** Drops the changes that are not finished. Their authors fail with this error, and all other handles with ESTALE. */
  async fail(error: unknown): Promise<void> {
    for (const author of this.authors) author.failure ??= { error };
    await this.enter({ name: 'stale', reason: (error as Error).message });
  }

  /** Like `fail`, but keeps the unpublished content on the local disk. Throws an error with the local path. */
  async abandon(cause: unknown): Promise<never> {
    const file = this.unpublished?.isSpooled ? this.spooled : undefined;
    const error = await this.deps.spool.keep(file, this.inode.status.fileId, cause);
    await this.fail(error);
    throw error;
  }

  /** Leaves the current state, and frees what only that state needs. */
  async enter(next: FileWriteState): Promise<void> {
    const { state } = this;
    this.state = next;
    this.authors.clear();
    if (state.name === 'appending') state.appender.stream.abort();
    if (state.name === 'replacing') await state.replacement.discard();
    await this.releaseSpool();
  }

  /** Frees the spool, unless it has the content of a deleted file. Nothing may be unpublished. */
  dropCopy(): Promise<void> {
    return this.state.name === 'replacing' ? this.enter({ name: 'stored' }) : this.releaseSpool();
  }

  /** Frees the spool unless the content is there. The reservation stays while the file can be mapped. */
  private async releaseSpool(): Promise<void> {
    const { name } = this.state;
    if (name !== 'replacing' && name !== 'unlinked') await this.spooled.clear(this.canMap ? this.lengthBytes : 0);
  }

  private get canMap(): boolean {
    return [...this.handles].some(({ canMap }) => canMap);
  }

  /**
   * Whether a write is streamed as an append. A write at the end is. A write beyond the end is spooled if that is
   * cheap, because the hole may be filled later.
   */
  private async streams({ client }: OpenFileHandle, offset: number, sizeBytes: number): Promise<boolean> {
    const { lengthBytes } = this;
    if (offset <= lengthBytes) return offset === lengthBytes;
    const isWorthCopy = lengthBytes <= CHEAP_COPY_BYTES || offset - lengthBytes > MAX_HOLE_BYTES;
    return !(isWorthCopy && (await this.canSpool(client, offset + sizeBytes)));
  }

  private async append(handle: OpenFileHandle, offset: number | undefined, bytes: Uint8Array): Promise<void> {
    checkHoleSize(offset ?? 0, this.lengthBytes);
    const { state } = this;
    const appender = state.name === 'appending' ? state.appender : await this.beginAppending(handle, offset);
    this.changedBy(handle);
    this.stored.input = undefined;
    await this.orStale(() => appender.write(offset ?? appender.lengthBytes, bytes));
    // Shells ignore errors of close(2). The first write is flushed, so that `echo x >> log` fails if the cluster
    // rejects writes.
    if (state.name === 'stored' && !this.inode.status.isErasureCoded) await this.flush();
  }

  private async beginAppending(handle: OpenFileHandle, offset: number | undefined): Promise<Appender> {
    const verify = async (): Promise<void> => {
      await this.stored.verify(handle.client);
      if (offset !== undefined) this.checkBase(handle);
    };
    // Verifies before taking the lease, because a needless lease changes the modification time and version. Only a
    // check under the lease is conclusive.
    if (offset !== undefined) await verify();
    const appender = await Appender.open(this.inode, handle.client);
    try {
      await verify();
      if (offset !== undefined && offset < appender.lengthBytes) throw changedElsewhere();
    } catch (error) {
      await appender.stream.close();
      throw error;
    }
    this.state = { name: 'appending', appender };
    return appender;
  }

  /** Copies the first `keptBytes` of the file, or all that it has, into the spool. */
  private async beginReplacing(handle: OpenFileHandle, keptBytes: number): Promise<void> {
    const { inode, stored, spooled } = this;
    const { client } = handle;
    await this.finish();
    const directory = inode.place?.parent;
    if (directory === undefined) throw new ErrnoError('ESTALE');
    const [hasVersions] = await Promise.all([
      this.verifyClosed(handle),
      client.checkAccess(directory.address, AccessBits.WRITE),
    ]);
    if (!hasVersions)
      throw new ErrnoError('ENOTSUP', "with Apache's namenode a file cannot be rewritten, and grows only at its end");
    await stored.copyTo(spooled, Math.min(keptBytes, stored.lengthBytes), client);
    this.state = {
      name: 'replacing',
      replacement: new PendingFileReplacement(client, inode, directory, spooled, this.deps),
    };
  }

  /** Throws unless a mapping of this length could be stored. */
  private async prepareMapping({ client }: OpenFileHandle, lengthBytes: number): Promise<void> {
    await this.reserve(lengthBytes);
    const { state } = this;
    if (state.name === 'unlinked') return;
    if (state.name === 'replacing' ? !state.replacement.isSpooled : !(await this.canSpool(client, lengthBytes)))
      throw new ErrnoError('ENOTSUP', 'a mapping of this file could not be stored. Open the file with O_WRONLY');
    await this.inode.checkWrite(client, { isStaged: true, lengthBytes });
  }

  /**
   * Throws an exception that maps to EBUSY if another client is writing the file, and throws as `checkBase` does.
   * Returns false with Apache's namenode.
   */
  private async verifyClosed(handle: OpenFileHandle): Promise<boolean> {
    const { client } = handle;
    const entry = await this.stored.verify(client);
    if (entry?.isOpen) {
      // Only a lease request distinguishes a live writer from a dead one. For a dead writer, it triggers lease
      // recovery.
      await (await client.append(this.inode.address, { newBlock: true })).close();
      await this.stored.refresh(client);
    }
    this.checkBase(handle);
    return entry !== undefined;
  }

  /**
   * Throws if another client has changed the file since the handle was opened: a write at an offset could overwrite
   * that change.
   */
  private checkBase({ foreignChanges }: OpenFileHandle): void {
    if (foreignChanges !== undefined && foreignChanges !== this.stored.foreignChanges) throw changedElsewhere();
  }

  private changedBy(handle: OpenFileHandle): void {
    if (this.authors.size === 0) this.hasSeveralAuthors = false;
    else if (!this.authors.has(handle)) this.hasSeveralAuthors = true;
    this.authors.add(handle);
    this.touched = undefined;
  }

  private async reserve(lengthBytes: number): Promise<void> {
    const refusal = await this.spooled.reserve(lengthBytes);
    if (refusal !== undefined) throw refusal;
  }

  /** Runs a call on the append stream. If the call fails, acknowledged bytes are lost, so the file becomes stale. */
  private orStale(call: () => Promise<void>): Promise<void> {
    return call().catch((error) => this.fail(error).then(() => Promise.reject(error)));
  }
}

function changedElsewhere(): ErrnoError {
  return new ErrnoError('ESTALE', 'another client has changed the file since it was opened. Open it again');
}
