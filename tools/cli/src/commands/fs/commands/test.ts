import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { UsageError } from '../framework/errors.js';
import { takeFsOptions } from '../framework/options.js';
import type { PathItem } from '../model/path-item.js';

export const fsTestCommandInfo: FsCommandInfo = {
  name: 'test',
  usage: '-[defswrz] <path>',
  help:
    'Tests a path. The exit code is 0 if the condition is true, and 1 otherwise.\n' +
    '  -d  The path is a directory.\n' +
    '  -e  The path exists.\n' +
    '  -f  The path is a file.\n' +
    '  -s  The path is not empty.\n' +
    '  -w  The path is writable.\n' +
    '  -r  The path is readable.\n' +
    '  -z  The file has zero length.',
};

export class FsTestCommand extends FsShellCommand {
  private testFlag = '';

  protected override takeOptions(args: string[]): void {
    const options = takeFsOptions(args, { min: 1, max: 1, flags: ['e', 'd', 'f', 's', 'z', 'w', 'r'] });
    const flags = options.flags();
    if (flags.length === 0) throw new UsageError('No test flag given');
    if (flags.length > 1) throw new UsageError('Only one test flag is allowed');
    this.testFlag = flags[0]!;
  }

  protected override async process(item: PathItem): Promise<void> {
    if (!(await this.holds(item))) this.exitCode = 1;
  }

  protected override missing(): void {
    this.exitCode = 1;
  }

  private async holds(item: PathItem): Promise<boolean> {
    const { kind, lengthBytes } = item.existing();
    switch (this.testFlag) {
      case 'd':
        return kind === 'directory';
      case 'f':
        return kind === 'file';
      case 's':
        return lengthBytes > 0;
      case 'z':
        return lengthBytes === 0;
      case 'w':
      case 'r':
        return item.files.mayAccess(item.path, this.testFlag);
      default:
        return true;
    }
  }
}
