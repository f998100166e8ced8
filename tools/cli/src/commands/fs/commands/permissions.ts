import { ChmodModeChange } from '../format/mode.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { isExpectedShellError, ShellError, UsageError } from '../framework/errors.js';
import { takeFsOptions } from '../framework/options.js';
import type { PathItem } from '../model/path-item.js';

/** Adds the attempted action before the message of a refusal. */
async function withErrorContext(what: string, item: PathItem, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!isExpectedShellError(error)) throw error;
    throw new ShellError(`changing ${what} of '${item}': ${error.message}`);
  }
}

export const chmodCommandInfo: FsCommandInfo = {
  name: 'chmod',
  usage: '[-R] <MODE[,MODE]... | OCTALMODE> PATH...',
  help:
    'Changes permissions: u+x,g=rw,o-w with the letters rwxXt, or 754, or 1777 with the sticky bit.\n' +
    'Without u, g, o or a, the change applies to all of them, and the umask is ignored.\n' +
    '  -R  Applies the change recursively.',
};

export class ChmodCommand extends FsShellCommand {
  protected override isBulk = true;
  private change!: ChmodModeChange;

  protected override takeOptions(args: string[]): void {
    this.recursive = takeFsOptions(args, { min: 2, flags: ['R'], keepUnknown: true }).has('R');
    this.change = new ChmodModeChange(args.shift()!);
  }

  protected override async process(item: PathItem): Promise<void> {
    const mode = this.change.apply(item.existing());
    if (mode === item.existing().mode) return;
    await withErrorContext('permissions', item, () => item.files.setMode(item.path, mode));
  }
}

const NAME = '[-+_./@a-zA-Z0-9]';
const OWNER_AND_GROUP = new RegExp(`^\\s*(${NAME}+)?(:(${NAME}*))?\\s*$`);
const GROUP = new RegExp(`^\\s*(${NAME}+)\\s*$`);

export const chownCommandInfo: FsCommandInfo = {
  name: 'chown',
  usage: '[-R] [OWNER][:[GROUP]] PATH...',
  help: 'Changes the owner, the group or both.\n  -R  Applies the change recursively.',
};

export class ChownCommand extends FsShellCommand {
  protected override isBulk = true;
  protected owner: string | undefined;
  protected group: string | undefined;

  protected override takeOptions(args: string[]): void {
    this.recursive = takeFsOptions(args, { min: 2, flags: ['R'] }).has('R');
    this.parse(args.shift()!);
  }

  protected parse(text: string): void {
    const match = OWNER_AND_GROUP.exec(text);
    if (match === null) throw new UsageError(`'${text}' does not match expected pattern for [owner][:group].`);
    this.owner = match[1];
    this.group = match[3] || undefined;
    if (this.owner === undefined && this.group === undefined) {
      throw new UsageError(`'${text}' does not specify owner or group.`);
    }
  }

  protected override async process(item: PathItem): Promise<void> {
    const status = item.existing();
    const owner = this.owner === status.owner ? undefined : this.owner;
    const group = this.group === status.group ? undefined : this.group;
    if (owner === undefined && group === undefined) return;
    await withErrorContext('ownership', item, () => item.files.setOwner(item.path, owner, group));
  }
}

export const chgrpCommandInfo: FsCommandInfo = {
  name: 'chgrp',
  usage: '[-R] GROUP PATH...',
  help: 'Changes the group.\n  -R  Applies the change recursively.',
};

export class ChgrpCommand extends ChownCommand {
  protected override parse(text: string): void {
    const match = GROUP.exec(text);
    if (match === null) throw new UsageError(`'${text}' does not match expected pattern for group`);
    this.group = match[1];
  }
}
