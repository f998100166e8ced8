import type { ShellSnapshotApi } from '../filesystems/contract.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { PathError, pathIsNotDirectoryError, UsageError } from '../framework/errors.js';
import type { PathItem } from '../model/path-item.js';

export const createSnapshotCommandInfo: FsCommandInfo = {
  name: 'createSnapshot',
  usage: '<snapshotDir> [<snapshotName>]',
  help: 'Creates a snapshot of a directory. The default name is a timestamp.',
};

export const renameSnapshotCommandInfo: FsCommandInfo = {
  name: 'renameSnapshot',
  usage: '<snapshotDir> <oldName> <newName>',
  help: 'Renames a snapshot.',
};

export const deleteSnapshotCommandInfo: FsCommandInfo = {
  name: 'deleteSnapshot',
  usage: '<snapshotDir> <snapshotName>',
  help: 'Deletes a snapshot of a directory.',
};

/**
 * A command about the snapshots of one directory. The directory is followed by names of snapshots. There are no options,
 * so a name may begin with a dash.
 */
abstract class SnapshotCommand extends FsShellCommand {
  protected names: string[] = [];

  protected override takeOptions(args: string[]): void {
    this.checkCount(args.length);
    this.names = args.splice(1);
  }

  protected override async process(item: PathItem): Promise<void> {
    if (item.existing().kind !== 'directory') throw pathIsNotDirectoryError(item.toString());
    const { snapshots } = item.files;
    if (snapshots === undefined) throw new PathError(item.toString(), 'Operation not supported');
    this.shell.out.line(await this.change(snapshots, item));
  }

  protected checkCount(words: number): void {
    if (words !== this.arity) throw new UsageError('Incorrect number of arguments.');
  }

  protected abstract readonly arity: number;

  /** Makes the change. Returns the message about it. */
  protected abstract change(snapshots: ShellSnapshotApi, item: PathItem): Promise<string>;
}

export class CreateSnapshotCommand extends SnapshotCommand {
  protected readonly arity = 2;

  protected override checkCount(words: number): void {
    if (words === 0) throw new UsageError('<snapshotDir> is missing.');
    if (words > this.arity) throw new UsageError('Too many arguments.');
  }

  protected override async change(snapshots: ShellSnapshotApi, { path }: PathItem): Promise<string> {
    return `Created snapshot ${await snapshots.create(path, this.names[0])}`;
  }
}

export class RenameSnapshotCommand extends SnapshotCommand {
  protected readonly arity = 3;

  protected override async change(snapshots: ShellSnapshotApi, item: PathItem): Promise<string> {
    const [oldName = '', newName = ''] = this.names;
    await snapshots.rename(item.path, oldName, newName);
    return `Renamed snapshot ${oldName} to ${newName} under ${item.qualified}`;
  }
}

export class DeleteSnapshotCommand extends SnapshotCommand {
  protected readonly arity = 2;

  protected override async change(snapshots: ShellSnapshotApi, item: PathItem): Promise<string> {
    const [name = ''] = this.names;
    await snapshots.remove(item.path, name);
    return `Deleted snapshot ${name} under ${item.qualified}`;
  }
}
