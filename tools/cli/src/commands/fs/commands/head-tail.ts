import { pause } from '@rfs/base/env';
import { isRefusal } from '@rfs/protocol/exceptions';
import type { OpenOptions } from '../filesystems/contract.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { UsageError } from '../framework/errors.js';
import { takeFsOptions } from '../framework/options.js';
import { type PathItem, resolvePathItem } from '../model/path-item.js';

const SHOWN_BYTES = 1024;
const DEFAULT_PAUSE_MS = 5000;

abstract class OneFile extends FsShellCommand {
  protected override async expand(arg: string): Promise<PathItem[]> {
    return [await resolvePathItem(this.shell.systems, arg)];
  }

  /**
   * Writes a part of the file to standard output. Returns the number of bytes.
   * @param isOtherFile is asked once the first bytes have been read. If it is true, nothing is written
   */
  protected async show(item: PathItem, options: OpenOptions, isOtherFile?: () => Promise<boolean>): Promise<number> {
    let shown = 0;
    const source = await item.files.open(item.path, options);
    try {
      for await (const chunk of source) {
        if (shown === 0 && (await isOtherFile?.())) break;
        await this.shell.out.bytes(chunk);
        shown += chunk.length;
      }
    } finally {
      await source.close();
    }
    return shown;
  }
}

export const headCommandInfo: FsCommandInfo = { name: 'head', usage: '<file>', help: 'Shows the first 1024 bytes.' };

export class HeadCommand extends OneFile {
  protected override takeOptions(args: string[]): void {
    takeFsOptions(args, { min: 1, max: 1 });
  }

  protected override async process(item: PathItem): Promise<void> {
    item.requireFile();
    await this.show(item, { lengthBytes: SHOWN_BYTES });
  }
}

export const tailCommandInfo: FsCommandInfo = {
  name: 'tail',
  usage: '[-f] [-s <sleep interval>] <file>',
  help: 'Shows the last 1024 bytes.\n  -f  Follows the file as it grows.\n  -s  Polling interval in ms (default 5000).',
};

export class TailCommand extends OneFile {
  private shouldFollow = false;
  private pauseMs = DEFAULT_PAUSE_MS;

  protected override takeOptions(args: string[]): void {
    const options = takeFsOptions(args, { min: 1, max: 1, flags: ['f'], valued: ['s'] });
    this.shouldFollow = options.has('f');
    const text = options.value('s');
    if (!this.shouldFollow || !text) return;
    if (!/^\d+$/.test(text)) throw new UsageError(`For input string: "${text}"`);
    if (Number(text) > 0) this.pauseMs = Number(text);
  }

  protected override async process(item: PathItem): Promise<void> {
    item.requireFile();
    let offset = await this.showFrom(item, undefined);
    while (this.shouldFollow) {
      await this.shell.out.flush();
      await pause(this.shell.clock, this.pauseMs);
      offset = await this.showFrom(item, offset);
    }
  }

  /** Shows the file from `offset` on, or from its start if another file has taken its name. Returns where it ended. */
  private async showFrom(item: PathItem, offset: number | undefined): Promise<number> {
    const followedId = item.existing().fileId;
    const { lengthBytes, fileId } = await item.refresh();
    const from = offset === undefined ? Math.max(0, lengthBytes - SHOWN_BYTES) : fileId === followedId ? offset : 0;
    // Another file may take the name before the read. The next call then shows that one from its start.
    const isOtherFile = async () => this.shouldFollow && (await item.files.status(item.path))?.fileId !== fileId;
    try {
      // The status of an open file may lack flushed bytes, so only a read shows whether the file was truncated.
      if (from > lengthBytes && !(await hasByteAt(item, from - 1))) return lengthBytes;
      return from + (await this.show(item, { fromByte: from }, isOtherFile));
    } catch (error) {
      if (await isOtherFile()) return from;
      throw error;
    }
  }
}

async function hasByteAt({ files, path }: PathItem, position: number): Promise<boolean> {
  try {
    const source = await files.open(path, { fromByte: position, lengthBytes: 1 });
    try {
      for await (const chunk of source) if (chunk.length > 0) return true;
      return false;
    } finally {
      await source.close();
    }
  } catch (error) {
    if (isRefusal(error, 'EOFException')) return false;
    throw error;
  }
}
