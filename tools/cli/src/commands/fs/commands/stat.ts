import type { FileStatus } from '@rfs/client/dfs';
import { formatOctalMode, formatSymbolicMode } from '../format/mode.js';
import { formatUtcDateTime } from '../format/time.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { fileStatusJson, JsonArrayWriter } from '../framework/json.js';
import { takeFsOptions } from '../framework/options.js';
import { baseName } from '../model/path.js';
import type { PathItem } from '../model/path-item.js';

export const statCommandInfo: FsCommandInfo = {
  name: 'stat',
  usage: '[format] <path> ...',
  help:
    'Prints information about files in a format. The default is %y. %a octal permissions, %A permissions, %b ' +
    'bytes,\n' +
    '%F type, %g group, %n name, %o block size, %r replication, %u owner, %x and %X access time in UTC and\n' +
    'in ms since 1970, %y and %Y modification time likewise.\n' +
    '  -R  Lists recursively.\n' +
    '  --json  Prints a JSON array.',
};

const KINDS: Record<FileStatus['kind'], string> = { directory: 'directory', file: 'regular file', link: 'symlink' };

export class StatCommand extends FsShellCommand {
  protected override isBulk = true;
  private format = '%y';
  private json: JsonArrayWriter | undefined;

  protected override takeOptions(args: string[]): void {
    this.recursive = takeFsOptions(args, { min: 1, flags: ['R'] }).has('R');
    if (args[0]!.includes('%')) this.format = args.shift()!;
    if (takeFsOptions(args, { min: 1, flags: ['R'] }).has('R')) this.recursive = true;
    if (this.shell.json) this.json = new JsonArrayWriter(this.shell.out);
  }

  protected override process(item: PathItem): void {
    const status = item.existing();
    if (this.json !== undefined) this.inOrder(() => this.json?.add(fileStatusJson(item.toString(), status)));
    else for (const line of this.format.split('\n')) this.print(formatStatus(line, item, status));
  }

  protected override finish(): void {
    this.json?.end();
  }
}

function formatStatus(format: string, item: PathItem, status: FileStatus): string {
  return format.replace(/%(.?)/gsu, (_whole, letter: string) => {
    switch (letter) {
      case 'a':
        return formatOctalMode(status.mode);
      case 'A':
        return formatSymbolicMode(status.mode);
      case 'b':
        return String(status.lengthBytes);
      case 'F':
        return KINDS[status.kind];
      case 'g':
        return status.group;
      case 'n':
        return baseName(item.path);
      case 'o':
        return String(status.blockSizeBytes);
      case 'r':
        return String(status.replication);
      case 'u':
        return status.owner;
      case 'x':
        return formatUtcDateTime(status.accessedMs);
      case 'X':
        return String(status.accessedMs);
      case 'y':
        return formatUtcDateTime(status.modifiedMs);
      case 'Y':
        return String(status.modifiedMs);
      default:
        return letter;
    }
  });
}
