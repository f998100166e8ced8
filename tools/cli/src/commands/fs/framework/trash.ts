import { trashCheckpointName, trashCheckpointTime } from '@rfs/base/java-text';
import { moveToTrash } from '@rfs/client/trash';
import type { ShellFileSystem } from '../filesystems/contract.js';
import { baseName } from '../model/path.js';
import { qualifyPath } from '../model/path-item.js';
import { isNotFoundError, ShellError } from './errors.js';
import type { FsShellContext } from './shell.js';

const MS_PER_MINUTE = 60_000;

/**
 * The user's trash (TrashPolicyDefault): `.Trash` in the home directory, and one in each snapshottable directory if the
 * namenode enables that. Deleted files are in `Current`, and older ones in checkpoints that are named after their time.
 */
export class Trash {
  private readonly shell: FsShellContext;
  private readonly files: ShellFileSystem;

  constructor(shell: FsShellContext, files: ShellFileSystem) {
    this.shell = shell;
    this.files = files;
  }

  /**
   * Moves `path` into the trash, and returns its new path. Returns undefined when there is no trash, or when the path is
   * already in it. Throws when the trash is below `path`.
   */
  async take(path: string): Promise<string | undefined> {
    if ((await this.keptMs()) <= 0) return undefined;
    const { files } = this;
    const qualify = (each: string): string => qualifyPath(files, each);
    return moveToTrash(files, path, () => this.shell.clock.nowMs(), qualify);
  }

  /** Renames `Current` to a checkpoint with the present time. */
  async checkpoint(): Promise<void> {
    for (const root of await this.files.trashRoots()) await this.createCheckpoint(root);
  }

  private async createCheckpoint(root: string): Promise<void> {
    const { files } = this;
    const current = `${root}/Current`;
    if ((await files.status(current)) === undefined) return;
    const base = `${root}/${trashCheckpointName(this.shell.clock.nowMs())}`;
    let target = base;
    for (let attempt = 1; (await files.status(target)) !== undefined; attempt++) target = `${base}-${attempt}`;
    if (!(await files.rename(current, target))) throw new ShellError(`Failed to checkpoint trash: ${target}`);
  }

  /** Deletes the checkpoints that are old enough, or all of them. */
  async expunge(immediately: boolean): Promise<void> {
    for (const root of await this.files.trashRoots()) await this.deleteOld(root, immediately);
  }

  private async deleteOld(root: string, immediately: boolean): Promise<void> {
    const { files } = this;
    const kept = await this.keptMs();
    const cleans = this.shell.settings('fs.trash.clean.trashroot.enable')?.toLowerCase() === 'true';
    const found: string[] = [];
    try {
      for await (const { path } of files.list(root)) found.push(path);
    } catch (error) {
      if (isNotFoundError(error)) return;
      throw error;
    }
    for (const path of found) {
      if (baseName(path) === 'Current') continue;
      const time = trashCheckpointTime(baseName(path));
      if (time === undefined && cleans) await files.remove(path, true);
      else if (time === undefined) this.shell.err.line(`Unexpected item in trash: ${path}. Ignoring.`);
      else if (immediately || this.shell.clock.nowMs() - kept > time) await files.remove(path, true);
    }
  }

  /** How long deleted files are kept: the server's setting, or else the client's; 0 without a trash. */
  private async keptMs(): Promise<number> {
    const minutes =
      (await this.files.serverTrashMinutes()) || Number.parseFloat(this.shell.settings('fs.trash.interval') ?? '0');
    return Number.isFinite(minutes) ? minutes * MS_PER_MINUTE : 0;
  }
}
