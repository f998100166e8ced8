import { formatSize } from '../../../text/index.js';
import { TextTable } from '../format/table.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { JsonArrayWriter } from '../framework/json.js';
import { type ParsedFsOptions, takeFsOptions } from '../framework/options.js';
import { type PathItem, qualifyPath } from '../model/path-item.js';

export const duCommandInfo: FsCommandInfo = {
  name: 'du',
  usage: '[-s] [-h] [-v] [-x] <path> ...',
  help:
    'Shows the size of each entry of a directory, and its disk usage including all replicas.\n' +
    '  -s  Shows one total for each path.\n' +
    '  -h  Shows human-readable sizes.\n' +
    '  -v  Shows a header.\n' +
    '  -x  Excludes snapshots.\n' +
    '  --json  Prints a JSON array.',
};

export class DuCommand extends FsShellCommand {
  protected override isBulk = true;
  protected alwaysSummary = false;
  private options!: ParsedFsOptions;
  private table!: TextTable;
  private json: JsonArrayWriter | undefined;

  protected override takeOptions(args: string[]): void {
    this.options = takeFsOptions(args, { min: 0, flags: ['h', 's', 'v', 'x'] });
    if (args.length === 0) args.push('.');
    const headers = ['SIZE', 'DISK_SPACE_CONSUMED_WITH_ALL_REPLICAS', 'FULL_PATH_NAME'];
    this.table = new TextTable(
      headers.map((header) => ({ header })),
      this.options.has('v'),
    );
    if (this.shell.json) this.json = new JsonArrayWriter(this.shell.out);
  }

  protected override async processNamed(item: PathItem): Promise<void> {
    const summary = this.alwaysSummary || this.options.has('s');
    if (!summary && item.existing().kind === 'directory') await this.descend(item);
    else await super.processNamed(item);
  }

  protected override async process(item: PathItem): Promise<void> {
    const summary = await item.files.contentSummary(item.path);
    const without = this.options.has('x');
    const length = summary.lengthBytes - (without ? summary.snapshotLengthBytes : 0);
    const space = summary.spaceConsumedBytes - (without ? summary.snapshotSpaceConsumedBytes : 0);
    const human = this.options.has('h');
    this.inOrder(() => {
      if (this.json !== undefined) this.json.add({ path: item.toString(), length, spaceConsumed: space });
      else this.table.add([formatSize(length, human), formatSize(space, human), item.toString()]);
    });
  }

  protected override finish(): void {
    this.json?.end();
    for (const line of this.table.lines()) this.shell.out.line(line);
  }
}

export const dusCommandInfo: FsCommandInfo = { name: 'dus', usage: '', help: '', replacedBy: 'du -s' };

export class DusCommand extends DuCommand {
  protected override alwaysSummary = true;
}

export const dfCommandInfo: FsCommandInfo = {
  name: 'df',
  usage: '[-h] [<path> ...]',
  help: 'Shows the capacity, used space and free space of a file system.\n  -h  Shows human-readable sizes.\n  --json  Prints a JSON array.',
};

export class DfCommand extends FsShellCommand {
  private isHumanReadable = false;
  private table!: TextTable;
  private json: JsonArrayWriter | undefined;

  protected override takeOptions(args: string[]): void {
    this.isHumanReadable = takeFsOptions(args, { min: 0, flags: ['h'] }).has('h');
    if (args.length === 0) args.push('/');
    const columns = [{ header: 'Filesystem' }];
    const figures = ['Size', 'Used', 'Available', 'Use%'].map((header) => ({ header, right: true }));
    this.table = new TextTable([...columns, ...figures], true);
    if (this.shell.json) this.json = new JsonArrayWriter(this.shell.out);
  }

  protected override async process(item: PathItem): Promise<void> {
    const { capacityBytes, usedBytes, remainingBytes } = await item.files.space(item.path);
    const filesystem = item.files.scheme === 'file' ? 'file:///' : qualifyPath(item.files, '');
    if (this.json !== undefined) {
      this.json.add({ filesystem, size: capacityBytes, used: usedBytes, available: remainingBytes });
      return;
    }
    const [size, used, free] = [capacityBytes, usedBytes, remainingBytes].map((bytes) =>
      formatSize(bytes, this.isHumanReadable),
    );
    this.table.add([filesystem, size!, used!, free!, `${((usedBytes / capacityBytes) * 100).toFixed(0)}%`]);
  }

  protected override finish(): void {
    this.json?.end();
    for (const line of this.table.lines()) this.shell.out.line(line);
  }
}
