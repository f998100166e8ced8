import { pause } from '@rfs/base/env';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { PathError, ShellError, UsageError } from '../framework/errors.js';
import { takeFsOptions } from '../framework/options.js';
import type { PathItem } from '../model/path-item.js';

const REPLICATION_PAUSE_MS = 10_000;
const RECOVERY_PAUSE_MS = 1000;
const MAX_REPLICATION = 32767;

/** True for a whole number below `limit`, which may have a sign. */
function isInteger(text: string, limit: number): boolean {
  return /^[+-]?\d+$/.test(text) && Math.abs(Number(text)) < limit;
}

export const setrepCommandInfo: FsCommandInfo = {
  name: 'setrep',
  usage: '[-R] [-w] <rep> <path> ...',
  help:
    'Sets the replication factor of files. For a directory, it applies to all files below it.\n' +
    '  -w  Waits for replication to complete.\n' +
    '  -R  Accepted for compatibility; has no effect.',
};

export class SetRepCommand extends FsShellCommand {
  protected override isBulk = true;
  private replication = 0;
  private shouldWait = false;
  private readonly changed: PathItem[] = [];

  protected override takeOptions(args: string[]): void {
    this.shouldWait = takeFsOptions(args, { min: 2, flags: ['R', 'w'] }).has('w');
    this.recursive = true;
    const text = args.shift()!;
    this.replication = Number(text);
    const isInt = isInteger(text, 2 ** 31);
    if (!isInt || this.replication > MAX_REPLICATION) {
      this.warn('Illegal replication, a positive integer expected');
      throw new UsageError(isInt ? `Value out of range. Value:"${text}" Radix:10` : `For input string: "${text}"`);
    }
    if (this.replication < 1) throw new UsageError('replication must be >= 1');
  }

  protected override async process(item: PathItem): Promise<void> {
    const { kind, isErasureCoded } = item.existing();
    if (kind === 'link') throw new PathError(item.toString(), 'Symlinks unsupported');
    if (kind === 'directory') return;
    if (isErasureCoded) {
      this.print(`Did not set replication for: ${item}, because it's an erasure coded file.`);
      return;
    }
    if (!(await item.files.setReplication(item.path, this.replication))) {
      throw new ShellError(`Could not set replication for: ${item}`);
    }
    this.print(`Replication ${this.replication} set: ${item}`);
    if (this.shouldWait) this.inOrder(() => this.changed.push(item));
  }

  protected override async finish(): Promise<void> {
    for (const item of this.changed) await this.waitFor(item);
  }

  private async waitFor(item: PathItem): Promise<void> {
    const { out, clock } = this.shell;
    out.text(`Waiting for ${item} ...`);
    let warned = false;
    for (;;) {
      await out.flush();
      const counts = await item.files.replicaCounts(item.path);
      if (counts.every((count) => count === this.replication)) break;
      if (!warned && counts.some((count) => count > this.replication)) {
        out.text(['\n', 'WARNING: the waiting time may be long for DECREASING the number of replications.\n']);
        warned = true;
      }
      out.text('.');
      await out.flush();
      await pause(clock, REPLICATION_PAUSE_MS);
    }
    out.line(' done');
  }
}

export const truncateCommandInfo: FsCommandInfo = {
  name: 'truncate',
  usage: '[-w] <length> <path> ...',
  help: 'Truncates files to a length.\n  -w  Waits until the last block is recovered, if that is needed.',
};

export class TruncateCommand extends FsShellCommand {
  private lengthBytes = 0;
  private shouldWait = false;
  private readonly unfinished: PathItem[] = [];

  protected override takeOptions(args: string[]): void {
    this.shouldWait = takeFsOptions(args, { min: 2, flags: ['w'] }).has('w');
    const text = args.shift()!;
    this.lengthBytes = Number(text);
    if (!isInteger(text, 2 ** 63)) {
      this.warn('Illegal length, a non-negative integer expected');
      throw new UsageError(`For input string: "${text}"`);
    }
    if (this.lengthBytes < 0) throw new UsageError('length must be >= 0');
  }

  protected override async process(item: PathItem): Promise<void> {
    const { lengthBytes: before } = item.requireFile();
    if (this.lengthBytes > before) {
      throw new UsageError(
        `Cannot truncate to a larger file size. Current size: ${before}, truncate size: ${this.lengthBytes}.`,
      );
    }
    if (await item.files.truncate(item.path, this.lengthBytes)) this.printDone(item);
    else if (this.shouldWait) this.unfinished.push(item);
    else {
      this.shell.out.line(
        `Truncating ${item} to length: ${this.lengthBytes}. ` +
          'Wait for block recovery to complete before further updating this file.',
      );
    }
  }

  protected override async finish(): Promise<void> {
    const { out, clock } = this.shell;
    for (const item of this.unfinished) {
      out.line(`Waiting for ${item} ...`);
      await out.flush();
      while ((await item.refresh()).lengthBytes !== this.lengthBytes) await pause(clock, RECOVERY_PAUSE_MS);
      this.printDone(item);
    }
  }

  private printDone(item: PathItem): void {
    this.shell.out.line(`Truncated ${item} to length: ${this.lengthBytes}`);
  }
}

export const concatCommandInfo: FsCommandInfo = {
  name: 'concat',
  usage: '<target path> <src path> <src path> ...',
  help: 'Moves the blocks of the sources to the end of the target in the same directory, and removes the sources.',
};

export class ConcatCommand extends FsShellCommand {
  protected override takeOptions(): void {}

  protected override async processArguments(items: PathItem[]): Promise<void> {
    const [target, ...sources] = items;
    if (target === undefined) throw new ShellError(`Target path not specified. ${concatCommandInfo.usage}`);
    if (items.length < 3) throw new ShellError(`The number of source paths is less than 2. ${concatCommandInfo.usage}`);
    if (target.status?.kind !== 'file') {
      throw new ShellError(`Target path ${target.qualified} does not exist or is not file.`);
    }
    for (const source of sources) {
      if (source.status?.kind !== 'file') throw new ShellError(`${source.qualified} does not exist or is not file.`);
    }
    await target.files.concat(
      target.path,
      sources.map((source) => source.path),
    );
  }

  protected override process(): void {}
}
