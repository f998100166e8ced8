import type { Timer } from '@rfs/base/env';
import type { DfsClient, DfsInputStream, DfsOutputStream } from '@rfs/client/dfs';
import { isRefusal } from '@rfs/protocol/exceptions';
import { ErrnoError, SerialQueue } from '../fuse/index.js';
import type { OpenFileHandle } from './handle.js';
import type { Inode } from './inodes.js';
import type { OpenFileDeps } from './replacement.js';
import { SpoolFile } from './spool.js';
import { WriteStateMachine } from './write-state-machine.js';

/** Appended bytes become visible on other machines after this time, also when the program never flushes. */
const FLUSH_MS = 1000;
/** The namenode's exception for a file whose content was replaced or truncated. */
const OTHER_VERSION = 'InvalidPathHandleException';

/**
 * The state shared by all handles of one file. It serializes their calls, and decides which handle may change and
 * publish the file, and which handles a failure affects. docs/contributing/mount.md has the rules.
 */
export class OpenFile {
  readonly inode: Inode;
  /** `InodeTable.version` at the start of the last refresh. */
  refreshedAt = 0;
  private readonly deps: OpenFileDeps;
  private readonly serial = new SerialQueue();
  private readonly writer: WriteStateMachine;
  private flushTimer: Timer | undefined;
  /** The modification time after the last open or resize. The change feed may still report earlier truncations. */
  private knownMs = Number.POSITIVE_INFINITY;

  constructor(inode: Inode, deps: OpenFileDeps) {
    this.inode = inode;
    this.deps = deps;
    this.writer = new WriteStateMachine(inode, deps);
  }

  get state(): WriteStateMachine['state']['name'] {
    return this.writer.state.name;
  }

  /** All handles of the file, including those that are still being opened. */
  get handles(): ReadonlySet<OpenFileHandle> {
    return this.writer.handles;
  }

  /** True while another client writes the file. Then its length changes without an event. */
  get isGrowing(): boolean {
    return this.state === 'stored' && this.writer.stored.input?.isClosed === false;
  }

  /** True while a handle can both read and write. */
  get isBeingUpdated(): boolean {
    return [...this.handles].some(({ reads, writes }) => reads && writes);
  }

  get hasUnpublished(): boolean {
    return this.writer.unpublished !== undefined;
  }

  /** The handle that truncated the file to zero, until the new content is published. */
  get rewriter(): OpenFileHandle | undefined {
    return this.writer.unpublished?.rewriter;
  }

  get lengthBytes(): number {
    return this.writer.lengthBytes;
  }

  get modifiedMs(): number {
    const { touched, unpublished } = this.writer;
    return touched?.modifiedMs ?? unpublished?.modifiedMs ?? this.inode.status.modifiedMs;
  }

  /** Adds the handle that has created the file. */
  created(handle: OpenFileHandle, stream: DfsOutputStream): void {
    const { writer } = this;
    writer.handles.add(handle);
    if (handle.writes) writer.created(handle, stream);
    handle.foreignChanges = writer.stored.foreignChanges;
    if (handle.reads) writer.stored.reader = handle.client;
  }

  /**
   * Adds a handle, which must be released even if this call fails. Fails early if later use of the handle is known to
   * fail.
   */
  open(handle: OpenFileHandle, truncates: boolean): Promise<void> {
    const { inode, writer } = this;
    const { client } = handle;
    writer.handles.add(handle);
    return this.run(async () => {
      if (this.state === 'unlinked') throw new ErrnoError('ESTALE');
      if (handle.writes) await inode.checkWrite(client, { isStaged: false, lengthBytes: 1 });
      if (truncates && !this.hasUnpublished) await writer.dropCopy();
      await writer.refresh(client, handle.reads);
      if (handle.canMap) {
        const lengthBytes = truncates ? 0 : this.lengthBytes;
        handle.canMap = !this.isGrowing && (await writer.canSpool(client, lengthBytes));
        if (handle.canMap) await inode.checkWrite(client, { isStaged: true, lengthBytes });
      }
      if (truncates) await this.change(handle, false, () => writer.beginRewrite(handle));
      handle.foreignChanges = writer.stored.foreignChanges;
      this.knownMs = inode.status.modifiedMs;
    });
  }

  /** Reads from the file. The result includes everything written through this mount. */
  async read({ client, cursor }: OpenFileHandle, offset: number, buffer: Uint8Array): Promise<Uint8Array> {
    const { writer } = this;
    const find = async (): Promise<Uint8Array | DfsInputStream> => {
      await writer.flush();
      const { state, stored, spooled } = writer;
      if (state.name === 'replacing') return state.replacement.read(offset, buffer);
      return state.name === 'unlinked' ? spooled.read(offset, buffer) : (stored.input ?? stored.locate(client));
    };
    // Reads of the content in the cluster run concurrently.
    const found = (this.state === 'stored' && writer.stored.input) || (await this.run(find));
    if (found instanceof Uint8Array) return found;
    try {
      return await cursor.read(found, offset, buffer);
    } catch (error) {
      if (!isRefusal(error, OTHER_VERSION)) throw error;
      // This mount itself may have replaced the content during the read.
      const again = await this.run(() => writer.refresh(client).then(find));
      return again instanceof Uint8Array ? again : cursor.read(again, offset, buffer);
    }
  }

  /** Fetches the file's status and content version from the namenode. */
  refresh(client: DfsClient): Promise<void> {
    return this.run(() => this.writer.refresh(client));
  }

  /**
   * Handles a truncate event from the change feed. Once the file has grown again, the namenode cannot distinguish a
   * truncate from an append, unless the file was truncated to zero.
   */
  truncated(lengthBytes: number, timeMs: number): Promise<void> {
    return this.serial.run(async () => {
      const { writer } = this;
      const isAffected = lengthBytes > 0 && timeMs > this.knownMs && writer.stored.reader !== undefined;
      if (isAffected && this.state === 'stored') await writer.fail(new Error('another client has truncated the file'));
    });
  }

  /** @param offset undefined for O_APPEND */
  write(handle: OpenFileHandle, offset: number | undefined, bytes: Uint8Array): Promise<void> {
    return this.serial.run(async () => {
      await this.change(handle, false, () => this.writer.write(handle, offset, bytes));
      // Each flush of an erasure-coded file would begin a new block group.
      if (this.state !== 'appending' || this.inode.status.isErasureCoded) return;
      this.flushTimer ??= this.deps.clock.setTimer(FLUSH_MS, () => this.flushLate());
    });
  }

  /** Writes back pages of a mapping. No program waits for the result, so refused pages are saved on the local disk. */
  writeBack(handle: OpenFileHandle, offset: number, bytes: Uint8Array): Promise<void> {
    handle.hasMapped = true;
    return this.serial.run(async () => {
      try {
        await this.change(handle, true, () => this.writer.write(handle, offset, bytes));
      } catch (error) {
        handle.refusedPages ??= new SpoolFile(this.deps.spool);
        await handle.refusedPages.write(offset, bytes);
        throw error;
      }
    });
  }

  /** Shortens the file, or adds zeros. */
  resize(handle: OpenFileHandle, lengthBytes: number): Promise<void> {
    return this.serial.run(async () => {
      await this.change(handle, false, () => this.writer.resize(handle, lengthBytes));
      this.knownMs = this.inode.status.modifiedMs;
    });
  }

  /** Sets the times without publishing pending changes. An undefined time is left unchanged. */
  setTimes(client: DfsClient, modifiedMs: number | undefined, accessedMs: number | undefined): Promise<void> {
    return this.run(async () => {
      const { writer } = this;
      await this.inode.setTimes(client, modifiedMs, accessedMs);
      if (writer.authors.size > 0 && modifiedMs !== undefined) writer.touched = { client, modifiedMs };
    });
  }

  /** fsync(2). An append keeps the lease. */
  sync(handle: OpenFileHandle): Promise<void> {
    return this.serial.run(async () => {
      const { writer } = this;
      throwFailure(handle);
      this.checkPublishable(handle);
      // The kernel writes back the pages of all mappings through any one of their handles.
      const mayBeAuthor = handle.canMap && writer.hasMappedChanges;
      if (this.state === 'appending') await writer.flush(true);
      else if (writer.authors.has(handle) || mayBeAuthor) await writer.finish();
    });
  }

  /**
   * close(2). More writes may follow.
   * @param isCopy another descriptor of the handle stays open
   */
  close(handle: OpenFileHandle, isCopy: boolean): Promise<void> {
    return this.serial.run(async () => {
      await this.finishFor(handle, isCopy);
      throwFailure(handle);
      if (!isCopy) this.checkPublishable(handle);
    });
  }

  /** Handles RELEASE, sent when the last descriptor and mapping of a handle are gone. Errors are only logged. */
  release(handle: OpenFileHandle): Promise<void> {
    const { writer, deps, inode } = this;
    return this.serial.run(async () => {
      try {
        const { refusedPages, failure } = handle;
        const kept = refusedPages && (await deps.spool.keep(refusedPages, inode.status.fileId, failure?.error));
        await this.finishFor(handle, false).finally(() => handle.cursor.close());
        if (kept !== undefined) throw kept;
      } finally {
        await handle.refusedPages?.clear();
        writer.authors.delete(handle);
        writer.handles.delete(handle);
        if (writer.handles.size === 0) this.flushTimer?.cancel();
        if (writer.handles.size === 0) await writer.enter({ name: 'stored' });
        else if (this.state !== 'replacing' || ![...writer.handles].some(({ writes }) => writes))
          await writer.dropCopy();
      }
    });
  }

  /** Like `WriteStateMachine.unlink`. */
  unlink(client: DfsClient, remove: () => Promise<boolean>): Promise<void> {
    return this.serial.run(() => this.writer.unlink(client, remove));
  }

  /** Throws EBUSY if the handle was open before an unfinished rewrite began, and has changes that only that rewrite publishes. */
  private checkPublishable(handle: OpenFileHandle): void {
    const [handles, { rewriter }] = [[...this.handles], this];
    if (rewriter === undefined || !this.writer.authors.has(handle)) return;
    if (handles.indexOf(handle) < handles.indexOf(rewriter))
      throw new ErrnoError(
        'EBUSY',
        'another handle is rewriting the file. The written bytes are stored only if that succeeds',
      );
  }

  /** Finishes the changes of a handle. While a replacement is unfinished, it only checks that publishing would succeed now. */
  private async finishFor(handle: OpenFileHandle, isCopy: boolean): Promise<void> {
    const { writer, rewriter = handle } = this;
    const { unpublished } = writer;
    if (!writer.authors.has(handle)) return;
    if (!isCopy && this.rewriter === handle && handle.isKilled && writer.stored.lengthBytes > 0)
      return writer.abandon(new ErrnoError('EINTR', 'a signal has ended the program that was rewriting the file'));
    if (unpublished === undefined || (!isCopy && rewriter === handle)) return writer.finish();
    await unpublished.check().catch((error) => writer.abandon(error));
  }

  /**
   * Runs a change. If the change fails, the handle is marked as failed, and so is a replacement that contains earlier
   * changes of the handle.
   */
  private async change(handle: OpenFileHandle, isWriteback: boolean, work: () => Promise<void>): Promise<void> {
    const { writer } = this;
    throwFailure(handle);
    try {
      await this.admit(handle, isWriteback);
      await this.guarded(work);
    } catch (error) {
      handle.failure ??= { error };
      if (!this.hasUnpublished) await writer.dropCopy();
      else if (writer.authors.has(handle)) {
        // Saves the content locally if other programs changed it, because they may have no descriptor left to receive
        // the error.
        await (writer.hasMappedChanges || writer.hasSeveralAuthors ? writer.abandon(error) : writer.fail(error));
      }
      throw error;
    }
  }

  /**
   * Throws EBUSY if the handle may not change the file now. A replacement is exclusive to one user, and a rewrite to
   * the processes that have its descriptor.
   */
  private async admit({ client, excludedBy }: OpenFileHandle, isWriteback: boolean): Promise<void> {
    const { state } = this.writer;
    if (state.name !== 'replacing') return;
    const { rewriter, client: owner } = state.replacement;
    if (rewriter !== undefined && rewriter === excludedBy)
      throw new ErrnoError('EBUSY', 'another process is rewriting the file');
    if (owner.user === client.user) return;
    if (!this.hasUnpublished) return this.writer.dropCopy();
    // Users who map one file share its pages.
    if (!isWriteback || rewriter !== undefined)
      throw new ErrnoError('EBUSY', `${owner.user} has unpublished changes to the file`);
  }

  private run<T>(work: () => Promise<T>): Promise<T> {
    return this.serial.run(() => this.guarded(work));
  }

  /** Runs `work` unless the file is stale. Marks the file as stale if `work` finds another content version. */
  private async guarded<T>(work: () => Promise<T>): Promise<T> {
    const { state } = this.writer;
    if (state.name === 'stale') throw new ErrnoError('ESTALE', state.reason);
    try {
      return await work();
    } catch (error) {
      if (isRefusal(error, OTHER_VERSION)) await this.writer.fail(error);
      throw error;
    }
  }

  private flushLate(): void {
    this.flushTimer = undefined;
    // After an error, the handles that have written get it from their next call.
    void Promise.allSettled([this.serial.run(() => this.writer.flush())]);
  }
}

function throwFailure({ failure }: OpenFileHandle): void {
  if (failure !== undefined) throw failure.error;
}
