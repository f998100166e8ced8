import { wholeAcl } from '@rfs/protocol/attributes';
import { XAttrProto_XAttrNamespaceProto as XAttrNamespace } from '@rfs/protocol/messages';
import type { ByteSink, ByteSource } from '../files/contract.js';
import { type Item, itemNamed, itemsMatching, localItem } from '../model/item.js';
import { attributesOf } from './attributes.js';
import { Command } from './command.js';
import { exists, failed, isDirectory, isNotDirectory, notFound, PathError, UsageError } from './errors.js';
import type { Options } from './options.js';
import { Progress } from './progress.js';
import { TaskPool } from './task-pool.js';

/**
 * What `-p` preserves: timestamps (t), ownership (o), permission (p), access control lists (a) and extended attributes
 * (x).
 */
export type Kept = 't' | 'o' | 'p' | 'a' | 'x';

/** A command whose last argument is the target (Hadoop's CommandWithDestination). */
export abstract class CopyCommand extends Command {
  protected target!: Item;
  protected overwrite = false;
  /** Writes directly to the final name, without `._COPYING_`. */
  protected direct = false;
  protected lazyPersist = false;
  protected verifyChecksum = true;
  protected writeChecksum = false;
  protected readonly kept = new Set<Kept>();
  protected progress: Progress | undefined;
  private pool: TaskPool | undefined;
  private concurrency = 1;

  /**
   * Takes the last argument as a path in the default filesystem; it may have wildcards. With only one argument, the
   * target is `.`.
   */
  protected async takeTarget(args: string[]): Promise<void> {
    if (args.length < 2) {
      this.target = await itemNamed(this.shell.systems, '.');
      return;
    }
    const text = args.pop()!;
    const items = await itemsMatching(this.shell.systems, text);
    if (items.length === 0) throw notFound(text);
    if (items.length > 1) throw new PathError(text, 'Too many matches');
    this.target = items[0]!;
  }

  /** Takes the last argument as a local path. With only one argument, the target is `.`. */
  protected async takeLocalTarget(args: string[]): Promise<void> {
    this.target = await localItem(this.shell.systems, args.length < 2 ? '.' : args.pop()!);
  }

  /** `-t`: the number of files that are copied at the same time. */
  protected setConcurrency(options: Options): void {
    for (const option of ['t', 'q']) {
      const text = options.value(option);
      if (text !== undefined && !/^[+-]?\d+$/.test(text)) throw new UsageError(`For input string: "${text}"`);
    }
    this.concurrency = Math.max(1, Number(options.value('t') ?? 1));
  }

  protected showProgress(): void {
    const { err, clock } = this.shell;
    if (err.isTerminal && this.shell.out.isTerminal) this.progress = new Progress(err, clock);
  }

  protected override async processArguments(items: Item[]): Promise<void> {
    const { target } = this;
    if (items.length > 1) {
      target.requireDirectory();
    } else if (target.exists) {
      if (target.existing().kind !== 'directory' && !this.overwrite) throw exists(target.toString());
    } else if (!(await target.parentExists())) {
      throw notFound(target.toString(), { qualified: target.qualifiedUri });
    }
    if (this.concurrency > 1) this.pool = new TaskPool(this.concurrency);
    try {
      await super.processArguments(items);
    } finally {
      await this.pool?.finish();
      await this.progress?.end();
    }
  }

  protected override async processNamed(source: Item): Promise<void> {
    if (source.existing().kind === 'directory' && source.files === this.target.files) {
      const destination = await this.destinationOf(source);
      const from = source.qualified;
      const to = destination.qualified;
      if (to === from) throw new PathError(source.toString(), 'are identical', { target: to });
      if (to.startsWith(from.endsWith('/') ? from : `${from}/`)) {
        throw new PathError(source.toString(), 'is a subdirectory of itself', { target: destination.toString() });
      }
    }
    await super.processNamed(source);
  }

  protected override async process(source: Item): Promise<void> {
    await this.transfer(source, await this.destinationOf(source));
  }

  /** Copies or moves one source to its destination. */
  protected async transfer(source: Item, destination: Item): Promise<void> {
    const { kind } = source.existing();
    if (kind === 'link') throw new PathError(source.toString(), 'Operation not supported');
    if (kind === 'directory') {
      if (!this.recursive) throw isDirectory(source.toString());
      return;
    }
    if (this.pool === undefined) await this.copyFile(source, destination);
    else await this.pool.run(() => this.guard(() => this.copyFile(source, destination)));
  }

  protected override async descend(source: Item): Promise<void> {
    const before = this.target;
    try {
      this.target = await this.destinationOf(source);
      const { target } = this;
      checkRaw(source, target);
      if (!target.exists) {
        if (!(await target.files.mkdirs(target.path))) throw failed(target.toString(), { operation: 'mkdir' });
        await target.refresh();
      } else if (target.existing().kind !== 'directory') {
        throw isNotDirectory(target.toString());
      }
      await super.descend(source);
      // The times of a directory change while files are still being copied into it, so they are set afterwards.
      if (this.kept.size > 0) await this.pool?.drain();
      await this.keep(source, target);
    } finally {
      this.target = before;
    }
  }

  protected async destinationOf(source: Item): Promise<Item> {
    const { target } = this;
    const below = this.depth > 0 || target.status?.kind === 'directory' || target.looksLikeDirectory;
    return below ? target.childLike(source) : target;
  }

  protected async copyFile(source: Item, destination: Item): Promise<void> {
    checkRaw(source, destination);
    const bytes = await source.files.open(source.path, { verifyChecksum: this.verifyChecksum });
    try {
      await this.copyBytes(bytes, destination, source.existing().lengthBytes);
    } finally {
      await bytes.close();
    }
    await this.keep(source, destination);
  }

  /** Writes everything to a temporary name and then renames it, so that an incomplete file is never visible. */
  protected async copyBytes(bytes: AsyncIterable<Uint8Array>, destination: Item, lengthBytes: number | undefined) {
    if (destination.exists && (destination.existing().kind === 'directory' || !this.overwrite)) {
      throw exists(destination.toString());
    }
    // With a shared name, concurrent copies would delete or publish each other's unfinished files.
    const suffix = `.${Buffer.from(this.shell.random.bytes(4)).toString('hex')}._COPYING_`;
    const temporary = this.direct ? destination : await destination.suffixed(suffix);
    // Even a failed create may leave the file, for example if the KMS refuses to decrypt its key.
    let unfinished = !this.direct;
    if (unfinished) {
      this.shell.unfinished.add(temporary);
      this.shell.onTemporaryFile?.();
    }
    try {
      const options = { overwrite: true, lazyPersist: this.lazyPersist, writeChecksum: this.writeChecksum };
      const sink = await temporary.files.create(temporary.path, options);
      await this.write(bytes, sink, destination, lengthBytes);
      if (!this.direct) await this.rename(temporary, destination);
      unfinished = false;
    } finally {
      this.shell.unfinished.delete(temporary);
      if (unfinished) await this.discard(temporary);
    }
  }

  private async write(
    bytes: AsyncIterable<Uint8Array>,
    sink: ByteSink,
    destination: Item,
    lengthBytes: number | undefined,
  ): Promise<void> {
    const bar = this.progress?.start(destination.toString(), lengthBytes);
    let closed = false;
    try {
      for await (const piece of bytes) {
        await sink.write(piece);
        bar?.advance(piece.length);
      }
      await sink.close();
      closed = true;
    } finally {
      bar?.end();
      if (!closed) await sink.abort();
    }
  }

  private async rename(temporary: Item, destination: Item): Promise<void> {
    const { files } = destination;
    if (destination.exists && !(await files.remove(destination.path, false))) {
      throw failed(destination.toString(), { operation: 'delete' });
    }
    if (!(await files.rename(temporary.path, destination.path))) {
      throw failed(temporary.toString(), { operation: 'rename', target: destination.toString() });
    }
  }

  /**
   * Removes the temporary file of a failed copy. If that fails too, it is reported, but the copy's error takes
   * precedence.
   */
  private async discard(temporary: Item): Promise<void> {
    const { files, path } = temporary;
    try {
      // The copy may have failed before the file was created.
      if ((await files.status(path)) !== undefined) await files.remove(path, true);
    } catch (error) {
      this.warn(`${temporary} may be left behind: ${error instanceof Error ? error.message.split('\n', 1)[0] : error}`);
    }
  }

  private async keep(source: Item, destination: Item): Promise<void> {
    const status = source.existing();
    const { files, path } = destination;
    if (this.kept.has('t')) await files.setTimes(path, status.modifiedMs, status.accessedMs);
    if (this.kept.has('o')) await files.setOwner(path, status.owner, status.group);
    if (this.kept.has('p') || this.kept.has('a')) await files.setMode(path, status.mode);
    if (this.kept.has('a') && status.hasAcl) {
      const entries = await attributesOf(source).aclEntries(source.path);
      await attributesOf(destination).setAcl(path, wholeAcl(status.mode, entries));
    }
    await this.keepXAttrs(source, destination);
  }

  /** Copies between paths below `/.reserved/raw` always include the attributes in the raw namespace. */
  private async keepXAttrs(source: Item, destination: Item): Promise<void> {
    const all = this.kept.has('x');
    const raw = isRaw(source) && isRaw(destination);
    if (!all && !raw) return;
    for (const xattr of await attributesOf(source).xattrs(source.path)) {
      if (!all && xattr.namespace !== XAttrNamespace.RAW) continue;
      await attributesOf(destination).setXAttr(destination.path, xattr);
    }
  }

  /** Closes a source after its use, even if the use fails. */
  protected async using<T>(source: ByteSource, work: (source: ByteSource) => Promise<T>): Promise<T> {
    try {
      return await work(source);
    } finally {
      await source.close();
    }
  }
}

const RAW = '/.reserved/raw';

/** True for a path below the directory in which raw attributes are visible. */
function isRaw({ path }: Item): boolean {
  return path.startsWith(RAW);
}

/** CommandWithDestination.checkPathsForReservedRaw */
function checkRaw(source: Item, target: Item): void {
  if (isRaw(source) === isRaw(target)) return;
  const [named, from, to] = isRaw(source) ? [source, '', 'non '] : [target, 'non ', ''];
  const either = `Either both source and target must be in '${RAW}' or neither.`;
  throw new PathError(`'${named}' copy from ${from}'${RAW}' to ${to}'${RAW}'. ${either}`, 'Operation not supported');
}
