import { createInterface } from 'node:readline/promises';
import { Readable } from 'node:stream';
import { FailureError } from '@rfs/base/failure';
import { expandGlobOrThrow, type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import {
  isNotFoundError,
  PathError,
  pathIoError,
  pathIsDirectoryError,
  pathIsNotDirectoryError,
  ShellError,
} from '../framework/errors.js';
import { type ParsedFsOptions, takeFsOptions } from '../framework/options.js';
import { Trash } from '../framework/trash.js';
import { parsePathUri } from '../model/path.js';
import { type PathItem, qualifyPath } from '../model/path-item.js';

export const rmCommandInfo: FsCommandInfo = {
  name: 'rm',
  usage: '[-f] [-r|-R] [-skipTrash] [-safely] <src> ...',
  help:
    'Deletes files. If fs.trash.interval is set, they are moved to the trash.\n' +
    '  -f  Ignores files that do not exist.\n' +
    '  -r, -R  Deletes directories recursively.\n' +
    '  -skipTrash  Bypasses the trash.\n' +
    '  -safely  Asks before deleting more files than hadoop.shell.safely.delete.limit.num.files.',
};

export class RmCommand extends FsShellCommand {
  protected alwaysRecursive = false;
  private options!: ParsedFsOptions;
  private answers: AsyncIterator<string> | undefined;

  protected override takeOptions(args: string[]): void {
    this.options = takeFsOptions(args, { min: 1, flags: ['f', 'r', 'R', 'skipTrash', 'safely'] });
    // Questions must follow each other.
    this.isBulk = !this.options.has('safely');
  }

  protected override async expand(arg: string): Promise<PathItem[]> {
    try {
      return await expandGlobOrThrow(this.shell, arg);
    } catch (error) {
      if (this.options.has('f') && error instanceof PathError) return [];
      throw error;
    }
  }

  protected override missing(item: PathItem): void | Promise<void> {
    if (!this.options.has('f')) return super.missing(item);
  }

  protected override async process(item: PathItem): Promise<void> {
    const recursive = this.alwaysRecursive || this.options.has('r') || this.options.has('R');
    if (item.existing().kind === 'directory' && !recursive) throw pathIsDirectoryError(item.toString());
    const skipsTrash = this.options.has('skipTrash');
    if (!skipsTrash && (await this.moveToTrash(item))) return;
    if (!(await this.confirmed(item))) return;
    if (!(await item.files.remove(item.path, recursive))) {
      // The file was deleted since the arguments were read. HDFS's shell notices this when it looks for the trash.
      throw skipsTrash ? pathIoError(item.toString()) : new ShellError(`File does not exist: ${item.qualified}`);
    }
    this.print(`Deleted ${item}`);
  }

  private async moveToTrash(item: PathItem): Promise<boolean> {
    try {
      const target = await new Trash(this.shell, item.files).take(item.path);
      if (target === undefined) return false;
      this.inOrder(() =>
        this.shell.err.line(`Moved: '${item.qualified}' to trash at: ${qualifyPath(item.files, target)}`),
      );
      return true;
    } catch (error) {
      if (isNotFoundError(error)) throw error;
      if (!(error instanceof ShellError || error instanceof FailureError)) throw error;
      throw new ShellError(`${error.message.split('\n', 1)[0]}. Consider using -skipTrash option`);
    }
  }

  private async confirmed(item: PathItem): Promise<boolean> {
    if (!this.options.has('safely')) return true;
    const limit = Number(this.shell.settings('hadoop.shell.safely.delete.limit.num.files') ?? 100);
    if (!(limit > 0)) return true;
    const { fileCount } = await item.files.contentSummary(item.path);
    if (fileCount <= limit) return true;
    const { err } = this.shell;
    await this.shell.out.flush();
    for (;;) {
      err.text(`Proceed deleting ${fileCount} files? (Y or N) `);
      await err.flush();
      const answer = (await this.readLine())?.trim().toLowerCase();
      if (answer === 'y' || answer === 'yes') return true;
      if (answer === undefined || answer === 'n' || answer === 'no') {
        err.text(['Delete aborted at user request.\n', '\n']);
        return false;
      }
      err.line(`Invalid input: ${answer}`);
    }
  }

  /** Reads one line of standard input; undefined at its end. */
  private async readLine(): Promise<string | undefined> {
    this.answers ??= createInterface({ input: Readable.from(this.shell.stdin) })[Symbol.asyncIterator]();
    return (await this.answers.next()).value;
  }
}

export const rmrCommandInfo: FsCommandInfo = { name: 'rmr', usage: '', help: '', replacedBy: '-rm -r' };

export class RmrCommand extends RmCommand {
  protected override alwaysRecursive = true;
}

export const rmdirCommandInfo: FsCommandInfo = {
  name: 'rmdir',
  usage: '[--ignore-fail-on-non-empty] <dir> ...',
  help: 'Removes empty directories.\n  --ignore-fail-on-non-empty  Silently skips directories that are not empty.',
};

export class RmdirCommand extends FsShellCommand {
  private skipNonEmpty = false;

  protected override takeOptions(args: string[]): void {
    const flag = '-ignore-fail-on-non-empty';
    this.skipNonEmpty = takeFsOptions(args, { min: 1, flags: [flag] }).has(flag);
  }

  protected override async process(item: PathItem): Promise<void> {
    if (item.existing().kind !== 'directory') throw pathIsNotDirectoryError(item.toString());
    for await (const _child of item.files.list(item.path)) {
      if (this.skipNonEmpty) return;
      throw new PathError(item.toString(), 'Directory is not empty');
    }
    if (!(await item.files.remove(item.path, false))) throw pathIoError(item.toString());
  }
}

export const expungeCommandInfo: FsCommandInfo = {
  name: 'expunge',
  usage: '[-immediate] [-fs <path>]',
  help:
    'Deletes files that have been in the trash for longer than fs.trash.interval, and renames the rest to a checkpoint.\n' +
    '  -immediate  Empties the trash, including what was deleted since the last checkpoint.\n' +
    '  -fs  The filesystem whose trash is emptied.',
};

export class ExpungeCommand extends FsShellCommand {
  private options!: ParsedFsOptions;

  protected override takeOptions(args: string[]): void {
    this.options = takeFsOptions(args, { min: 0, max: 2, flags: ['immediate'], valued: ['fs'] });
  }

  protected override async processArguments(): Promise<void> {
    const { systems } = this.shell;
    const text = this.options.value('fs');
    const files = text ? systems.of(parsePathUri(text)) : systems.default;
    const trash = new Trash(this.shell, files);
    const isImmediate = this.options.has('immediate');
    // As in Trash.expungeImmediately, `Current` first becomes a checkpoint, so that it is deleted too.
    if (isImmediate) await trash.checkpoint();
    await trash.expunge(isImmediate);
    if (!isImmediate) await trash.checkpoint();
  }

  protected override process(): void {}
}
