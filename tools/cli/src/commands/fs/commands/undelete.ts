import { types } from '@rfs/base/config';
import { parseCounter } from '@rfs/base/ids';
import type { DfsUndelete } from '@rfs/client/dfs';
import { isStagingName } from '@rfs/protocol/attributes';
import type { RfsDeletedProto } from '@rfs/protocol/messages';
import { DELETED_ENTRIES_HEADER, formatDeletedEntry } from '../format/deleted.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { PathError, pathNotFoundError, UsageError } from '../framework/errors.js';
import { takeFsOptions } from '../framework/options.js';
import { baseName, parsePathUri } from '../model/path.js';
import { PathItem } from '../model/path-item.js';

export const undeleteCommandInfo: FsCommandInfo = {
  name: 'undelete',
  usage: '[-list | -id <id> | -since <time>] <path> ...',
  help:
    'Restores the entry that was last deleted or replaced at a path (beta). Requires rfs.delete.retention. Never ' +
    'overwrites.\n' +
    '  -list  Lists the entries deleted from a directory, and who deleted them.\n' +
    '  -id  Restores this entry of the list, optionally to a different path.\n' +
    '  -since  Also restores all entries below the path that were deleted within this period (such as 30m). ' +
    'It names those whose names are taken, and then fails.',
};

export class UndeleteCommand extends FsShellCommand {
  private shouldList = false;
  private fileId: number | undefined;
  private sinceMs: number | undefined;
  private startedMs = 0;

  protected override takeOptions(args: string[]): void {
    const options = takeFsOptions(args, { min: 1, flags: ['list'], valued: ['id', 'since'] });
    const [id, since] = [options.value('id'), options.value('since')];
    this.shouldList = options.has('list');
    if ([this.shouldList, id, since].filter(Boolean).length > 1)
      throw new UsageError('Specify only one of -list, -id and -since.');
    if (id !== undefined && (parseCounter(id) === undefined || args.length > 1))
      throw new UsageError('-id needs a number and one path.');
    this.fileId = id === undefined ? undefined : Number(id);
    this.sinceMs = /[a-z]$/.test(since ?? '') ? types.durationSetting('ms').parse(since as string) : undefined;
    if (since !== undefined && this.sinceMs === undefined)
      throw new UsageError(`-since needs a duration with a unit, such as 30m, not ${since}.`);
    this.startedMs = this.shell.clock.monotonicMs();
  }

  /** Does not expand wildcards, which would match only existing paths. */
  protected override async expand(arg: string): Promise<PathItem[]> {
    const name = parsePathUri(arg);
    const item = new PathItem(this.shell.systems.of(name), name, undefined);
    item.status = await item.files.status(item.path);
    return [item];
  }

  protected override async missing(item: PathItem): Promise<void> {
    if (this.shouldList) throw pathNotFoundError(item.toString());
    await this.undelete(item, item.path, this.fileId);
    if (this.sinceMs !== undefined && (await item.files.status(item.path))?.kind === 'directory')
      await this.undeleteBelow(item, item.path, this.sinceMs);
  }

  protected override async process(item: PathItem): Promise<void> {
    if (this.shouldList) {
      item.requireDirectory();
      let count = 0;
      for await (const entry of deletedOf(item).list(item.path)) {
        if (count++ === 0) this.shell.out.line(DELETED_ENTRIES_HEADER);
        this.shell.out.line(formatDeletedEntry(entry));
      }
      if (count === 0) this.shell.out.line(`No deleted entries are retained for ${item} (rfs.delete.retention).`);
    } else if (this.sinceMs !== undefined && item.existing().kind === 'directory')
      await this.undeleteBelow(item, item.path, this.sinceMs);
    // The namenode's refusal says what to do.
    else await this.undelete(item, item.path, this.fileId);
  }

  private async undelete(item: PathItem, path: string, fileId: number | undefined): Promise<void> {
    await deletedOf(item).undelete(path, fileId);
    this.shell.out.line(`Undeleted ${path}`);
  }

  /**
   * Restores a tree that was deleted entry by entry, as the S3 gateway and the FUSE mount do. For each name, the newest
   * entry is restored.
   */
  private async undeleteBelow(item: PathItem, directory: string, sinceMs: number): Promise<void> {
    const newest = new Map<string, RfsDeletedProto>();
    for await (const entry of deletedOf(item).list(directory)) {
      const isWanted = entry.ageMs <= sinceMs + this.shell.clock.monotonicMs() - this.startedMs;
      const isNewer = entry.deletedMs >= (newest.get(entry.path)?.deletedMs ?? 0);
      if (isWanted && isNewer && !isStagingName(baseName(entry.path))) newest.set(entry.path, entry);
    }
    // If a name is taken, the namenode's refusal says what to do.
    for (const { path, fileId } of newest.values()) await this.guard(() => this.undelete(item, path, fileId));
    for await (const { kind, path } of item.files.list(directory)) {
      if (kind === 'directory') await this.guard(() => this.undeleteBelow(item, path, sinceMs));
    }
  }
}

function deletedOf(item: PathItem): DfsUndelete {
  const { deleted } = item.files;
  if (deleted === undefined) throw new PathError(item.toString(), 'Operation not supported');
  return deleted;
}
