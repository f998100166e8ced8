import { posix } from 'node:path';
import { TaskPool } from '@rfs/base/collections';
import type { FileStatus } from '@rfs/client/dfs';
import { PRIVATE_FILE_MODE } from '@rfs/client/replacing';
import { aclFromModeAndEntries } from '@rfs/protocol/attributes';
import { XAttrProto_XAttrNamespaceProto as XAttrNamespace } from '@rfs/protocol/messages';
import type { ByteSource, ShellFileSystem } from '../filesystems/contract.js';
import { globPathItems, type PathItem, resolveLocalPathItem, resolvePathItem } from '../model/path-item.js';
import { aclAndXAttrApiOf } from './attributes.js';
import { FsShellCommand } from './command.js';
import {
  PathError,
  pathExistsError,
  pathIoError,
  pathIsDirectoryError,
  pathIsNotDirectoryError,
  pathNotFoundError,
  UsageError,
} from './errors.js';
import type { ParsedFsOptions } from './options.js';
import { CopyProgressDisplay } from './progress.js';
import { syncEntry, writeWholeFile } from './write-file.js';

/**
 * What `-p` preserves: timestamps (t), ownership (o), permission (p), access control lists (a) and extended attributes
 * (x).
 */
export type PreservedAttribute = 't' | 'o' | 'p' | 'a' | 'x';

/** A command whose last argument is the target (Hadoop's CommandWithDestination). */
export abstract class CommandWithDestination extends FsShellCommand {
  protected target!: PathItem;
  protected overwrite = false;
  /** Writes new files directly to their final names, without `._COPYING_`. */
  protected direct = false;
  /** Each copy is on disk before the next step, which deletes its source. */
  protected durable = false;
  protected lazyPersist = false;
  protected verifyChecksum = true;
  protected writeChecksum = false;
  protected readonly kept = new Set<PreservedAttribute>();
  protected progress: CopyProgressDisplay | undefined;
  private pool: TaskPool | undefined;
  private concurrency = 1;

  /**
   * Takes the last argument as a path in the default filesystem; it may have wildcards. With only one argument, the
   * target is `.`.
   */
  protected async takeTarget(args: string[]): Promise<void> {
    if (args.length < 2) {
      this.target = await resolvePathItem(this.shell.systems, '.');
      return;
    }
    const text = args.pop()!;
    const items = await globPathItems(this.shell.systems, text);
    if (items.length === 0) throw pathNotFoundError(text);
    if (items.length > 1) throw new PathError(text, 'Too many matches');
    this.target = items[0]!;
  }

  /** Takes the last argument as a local path. With only one argument, the target is `.`. */
  protected async takeLocalTarget(args: string[]): Promise<void> {
    this.target = await resolveLocalPathItem(this.shell.systems, args.length < 2 ? '.' : args.pop()!);
  }

  /** `-t`: the number of files that are copied at the same time. */
  protected setConcurrency(options: ParsedFsOptions): void {
    for (const option of ['t', 'q']) {
      const text = options.value(option);
      if (text !== undefined && !/^[+-]?\d+$/.test(text)) throw new UsageError(`For input string: "${text}"`);
    }
    this.concurrency = Math.max(1, Number(options.value('t') ?? 1));
  }

  protected showProgress(): void {
    const { err, clock } = this.shell;
    if (err.isTerminal && this.shell.out.isTerminal) this.progress = new CopyProgressDisplay(err, clock);
  }

  protected override async processArguments(items: PathItem[]): Promise<void> {
    const { target } = this;
    if (items.length > 1) {
      target.requireDirectory();
    } else if (target.exists) {
      if (target.existing().kind !== 'directory' && !this.overwrite) throw pathExistsError(target.toString());
    } else if (!(await target.parentExists())) {
      throw pathNotFoundError(target.toString(), { qualified: target.qualifiedUri });
    }
    if (this.concurrency > 1) this.pool = new TaskPool(this.concurrency);
    try {
      await super.processArguments(items);
    } finally {
      await this.pool?.finish();
      await this.progress?.end();
    }
  }

  protected override async processNamed(source: PathItem): Promise<void> {
    if (source.existing().kind === 'directory') {
      const destination = await this.destinationOf(source);
      const isSameUrl = source.files === destination.files;
      if (isSameUrl && destination.path === source.path)
        throw new PathError(source.toString(), 'are identical', { target: destination.qualified });
      const isBelow = destination.path !== source.path && destination.path.startsWith(posix.join(source.path, '/'));
      if (isBelow && (isSameUrl || (await existsAlsoIn(destination.files, source))))
        throw new PathError(source.toString(), 'is a subdirectory of itself', { target: destination.toString() });
    }
    await super.processNamed(source);
  }

  protected override async process(source: PathItem): Promise<void> {
    await this.transfer(source, await this.destinationOf(source));
  }

  /** Copies or moves one source to its destination. */
  protected async transfer(source: PathItem, destination: PathItem): Promise<void> {
    const { kind, problem, isSpecial } = source.existing();
    if (problem !== undefined) throw new PathError(source.toString(), problem);
    if (isSpecial && this.depth > 0) throw new PathError(source.toString(), 'Is not a regular file');
    if (kind === 'link') throw new PathError(source.toString(), 'Operation not supported');
    if (kind === 'directory') {
      if (!this.recursive) throw pathIsDirectoryError(source.toString());
      return;
    }
    if (this.pool === undefined) await this.copyFile(source, destination);
    else await this.pool.run(() => this.guard(() => this.copyFile(source, destination)));
  }

  protected override async descend(source: PathItem): Promise<void> {
    const before = this.target;
    try {
      this.target = await this.destinationOf(source);
      const { target } = this;
      checkRaw(source, target);
      if (!target.exists) {
        if (!(await target.files.mkdirs(target.path))) throw pathIoError(target.toString(), { operation: 'mkdir' });
        if (this.durable) await syncEntry(target);
        await target.refresh();
      } else if (target.existing().kind !== 'directory') {
        throw pathIsNotDirectoryError(target.toString());
      }
      await super.descend(source);
      // The times of a directory change while files are still being copied into it, so they are set afterwards.
      if (this.kept.size > 0) await this.pool?.drain();
      await this.keep(source, target);
    } finally {
      this.target = before;
    }
  }

  protected async destinationOf(source: PathItem): Promise<PathItem> {
    const { target } = this;
    const below = this.depth > 0 || target.status?.kind === 'directory' || target.looksLikeDirectory;
    return below ? target.childLike(source) : target;
  }

  protected async copyFile(source: PathItem, destination: PathItem): Promise<void> {
    checkRaw(source, destination);
    const bytes = await source.files.open(source.path, { verifyChecksum: this.verifyChecksum });
    try {
      await this.copyBytes(bytes, destination, source.existing());
    } finally {
      await bytes.close();
    }
    await this.keep(source, destination);
  }

  /** @param source undefined for standard input */
  protected async copyBytes(bytes: AsyncIterable<Uint8Array>, destination: PathItem, source: FileStatus | undefined) {
    if (destination.exists && (destination.existing().kind === 'directory' || !this.overwrite)) {
      throw pathExistsError(destination.toString());
    }
    const { overwrite, direct, durable, lazyPersist, writeChecksum, kept } = this;
    // A copy that will get the source's mode is not readable by more users before.
    const mode = source && (kept.has('p') || kept.has('a')) ? (source.mode & 0o666) | PRIVATE_FILE_MODE : undefined;
    const warn = (text: string): void => this.warn(text);
    const options = { overwrite, direct, durable, lazyPersist, writeChecksum, mode, isStream: !source, warn };
    await writeWholeFile(this.shell, destination, options, async (sink) => {
      const bar = this.progress?.start(destination.toString(), source?.lengthBytes);
      try {
        for await (const chunk of bytes) {
          await sink.write(chunk);
          bar?.advance(chunk.length);
        }
      } finally {
        bar?.end();
      }
    });
  }

  private async keep(source: PathItem, destination: PathItem): Promise<void> {
    const status = source.existing();
    const { files, path } = destination;
    if (this.kept.has('t')) await files.setTimes(path, status.modifiedMs, status.accessedMs);
    if (this.kept.has('o')) await files.setOwner(path, status.owner, status.group);
    if (this.kept.has('p') || this.kept.has('a')) await files.setMode(path, status.mode);
    if (this.kept.has('a') && status.hasAcl) {
      const entries = await aclAndXAttrApiOf(source).aclEntries(source.path);
      await aclAndXAttrApiOf(destination).setAcl(path, aclFromModeAndEntries(status.mode, entries));
    }
    await this.keepXAttrs(source, destination);
  }

  /** Copies between paths below `/.reserved/raw` always include the attributes in the raw namespace. */
  private async keepXAttrs(source: PathItem, destination: PathItem): Promise<void> {
    const all = this.kept.has('x');
    const raw = isRaw(source) && isRaw(destination);
    if (!all && !raw) return;
    for (const xattr of await aclAndXAttrApiOf(source).xattrs(source.path)) {
      if (!all && xattr.namespace !== XAttrNamespace.RAW) continue;
      await aclAndXAttrApiOf(destination).setXAttr(destination.path, xattr);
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
function isRaw({ path }: PathItem): boolean {
  return path.startsWith(RAW);
}

/** CommandWithDestination.checkPathsForReservedRaw */
function checkRaw(source: PathItem, target: PathItem): void {
  if (isRaw(source) === isRaw(target)) return;
  const [named, from, to] = isRaw(source) ? [source, '', 'non '] : [target, 'non ', ''];
  const either = `Either both source and target must be in '${RAW}' or neither.`;
  throw new PathError(`'${named}' copy from ${from}'${RAW}' to ${to}'${RAW}'. ${either}`, 'Operation not supported');
}

/** True if the file system has the same inode under the item's path, because two URLs name one cluster differently. */
async function existsAlsoIn(files: ShellFileSystem, item: PathItem): Promise<boolean> {
  const [{ fileId, modifiedMs }, twin] = [item.existing(), await files.status(item.path)];
  return twin?.fileId === fileId && twin.modifiedMs === modifiedMs;
}
