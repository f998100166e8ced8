import { parseTouchTime } from '../format/time.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { PathError, pathNotFoundError, UsageError } from '../framework/errors.js';
import { type ParsedFsOptions, takeFsOptions } from '../framework/options.js';
import type { PathItem } from '../model/path-item.js';

const UNCHANGED = -1;

/** Creates an empty file. Throws when its directory does not exist. */
async function makeEmpty(item: PathItem, overwrite: boolean): Promise<void> {
  if (!item.exists && !(await item.parentExists())) {
    throw pathNotFoundError(item.toString(), { qualified: item.qualifiedUri });
  }
  const sink = await item.files.create(item.path, { overwrite });
  await sink.close();
}

export const touchzCommandInfo: FsCommandInfo = {
  name: 'touchz',
  usage: '<path> ...',
  help: 'Creates empty files. Fails if a file exists and is not empty.',
};

export class TouchzCommand extends FsShellCommand {
  protected override takeOptions(args: string[]): void {
    takeFsOptions(args, { min: 1 });
  }

  protected override async process(item: PathItem): Promise<void> {
    if (item.requireFile().lengthBytes !== 0) throw new PathError(item.toString(), 'Not a zero-length file');
    await makeEmpty(item, true);
  }

  protected override missing(item: PathItem): Promise<void> {
    return makeEmpty(item, true);
  }
}

export const touchCommandInfo: FsCommandInfo = {
  name: 'touch',
  usage: '[-a] [-m] [-t TIMESTAMP (yyyyMMdd:HHmmss) ] [-c] <path> ...',
  help:
    'Sets the access and modification times to the current time. Creates an empty file if the file does not ' +
    'exist.\n' +
    '  -a  Sets only the access time.\n' +
    '  -m  Sets only the modification time.\n' +
    '  -t  Uses this timestamp instead of the current time.\n' +
    '  -c  Does not create a file.',
};

export class TouchCommand extends FsShellCommand {
  private options!: ParsedFsOptions;
  private stamp: string | undefined;

  protected override takeOptions(args: string[]): void {
    const at = args.indexOf('-t');
    if (at >= 0) {
      this.stamp = args[at + 1];
      if (this.stamp === undefined) throw new UsageError('option -t requires 1 argument.');
      args.splice(at, 2);
    }
    this.options = takeFsOptions(args, { min: 1, flags: ['t', 'a', 'm', 'c'] });
  }

  protected override process(item: PathItem): Promise<void> {
    return this.setTimes(item);
  }

  protected override async missing(item: PathItem): Promise<void> {
    if (!(await item.parentExists())) throw pathNotFoundError(item.toString(), { qualified: item.qualifiedUri });
    if (this.options.has('c')) return;
    await makeEmpty(item, true);
    if (this.stamp !== undefined) await this.setTimes(item);
  }

  private async setTimes(item: PathItem): Promise<void> {
    const time = this.stamp === undefined ? this.shell.clock.nowMs() : this.parse(this.stamp);
    const onlyModified = this.options.has('m') && !this.options.has('a');
    const onlyAccessed = this.options.has('a') && !this.options.has('m');
    await item.files.setTimes(item.path, onlyAccessed ? UNCHANGED : time, onlyModified ? UNCHANGED : time);
  }

  private parse(stamp: string): number {
    const time = parseTouchTime(stamp);
    if (time !== undefined) return time;
    throw new UsageError(`Unable to parse the specified timestamp ${stamp}. The expected format is yyyyMMdd:HHmmss`);
  }
}
