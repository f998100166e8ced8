import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { pathExistsError, pathIoError, pathIsNotDirectoryError, pathNotFoundError } from '../framework/errors.js';
import { takeFsOptions } from '../framework/options.js';
import { parentOf } from '../model/path.js';
import { type PathItem, qualifyPath } from '../model/path-item.js';

export const mkdirCommandInfo: FsCommandInfo = {
  name: 'mkdir',
  usage: '[-p] <path> ...',
  help: 'Creates directories.\n  -p  Also creates missing parents, and ignores directories that already exist.',
};

export class MkdirCommand extends FsShellCommand {
  private withParents = false;

  protected override takeOptions(args: string[]): void {
    this.withParents = takeFsOptions(args, { min: 1, flags: ['p'] }).has('p');
  }

  protected override process(item: PathItem): void {
    if (item.existing().kind !== 'directory') throw pathIsNotDirectoryError(item.toString());
    if (!this.withParents) throw pathExistsError(item.toString());
  }

  protected override async missing(item: PathItem): Promise<void> {
    if (!this.withParents) {
      const parent = parentOf(item.path);
      if (parent !== undefined && (await item.files.status(parent)) === undefined) {
        throw pathNotFoundError(qualifyPath(item.files, parent));
      }
    }
    if (!(await item.files.mkdirs(item.path))) throw pathIoError(item.toString());
  }
}
