import { Command, type CommandInfo } from '../command/command.js';
import { isNotDirectory, PathError, UsageError } from '../command/errors.js';
import type { ShellSnapshots } from '../files/contract.js';
import type { Item } from '../model/item.js';

export const createSnapshotInfo: CommandInfo = {
  name: 'createSnapshot',
  usage: '<snapshotDir> [<snapshotName>]',
  help: 'Creates a snapshot of a directory. The default name is a timestamp.',
};

export const renameSnapshotInfo: CommandInfo = {
  name: 'renameSnapshot',
  usage: '<snapshotDir> <oldName> <newName>',
  help: 'Renames a snapshot.',
};

export const deleteSnapshotInfo: CommandInfo = {
  name: 'deleteSnapshot',
  usage: '<snapshotDir> <snapshotName>',
  help: 'Deletes a snapshot of a directory.',
};

/**
 * A command about the snapshots of one directory. The directory is followed by names of snapshots. There are no options,
 * so a name may begin with a dash.
 */
abstract class SnapshotCommand extends Command {
  protected names: string[] = [];

  protected override takeOptions(args: string[]): void {
    this.checkCount(args.length);
    this.names = args.splice(1);
  }

  protected override async process(item: Item): Promise<void> {
    if (item.existing().kind !== 'directory') throw isNotDirectory(item.toString());
    const { snapshots } = item.files;
    if (snapshots === undefined) throw new PathError(item.toString(), 'Operation not supported');
    this.shell.out.line(await this.change(snapshots, item));
  }

  protected checkCount(words: number): void {
    if (words !== this.arity) throw new UsageError('Incorrect number of arguments.');
  }

  protected abstract readonly arity: number;

  /** Makes the change. Returns the message about it. */
  protected abstract change(snapshots: ShellSnapshots, item: Item): Promise<string>;
}

export class CreateSnapshot extends SnapshotCommand {
  protected readonly arity = 2;

  protected override checkCount(words: number): void {
    if (words === 0) throw new UsageError('<snapshotDir> is missing.');
    if (words > this.arity) throw new UsageError('Too many arguments.');
  }

  protected override async change(snapshots: ShellSnapshots, { path }: Item): Promise<string> {
    return `Created snapshot ${await snapshots.create(path, this.names[0])}`;
  }
}

export class RenameSnapshot extends SnapshotCommand {
  protected readonly arity = 3;

  protected override async change(snapshots: ShellSnapshots, item: Item): Promise<string> {
    const [oldName = '', newName = ''] = this.names;
    await snapshots.rename(item.path, oldName, newName);
    return `Renamed snapshot ${oldName} to ${newName} under ${item.qualified}`;
  }
}

export class DeleteSnapshot extends SnapshotCommand {
  protected readonly arity = 2;

  protected override async change(snapshots: ShellSnapshots, item: Item): Promise<string> {
    const [name = ''] = this.names;
    await snapshots.remove(item.path, name);
    return `Deleted snapshot ${name} under ${item.qualified}`;
  }
}
