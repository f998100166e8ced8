import type { ByteSource } from '../filesystems/contract.js';
import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { takeFsOptions } from '../framework/options.js';
import type { PathItem } from '../model/path-item.js';

export const catCommandInfo: FsCommandInfo = {
  name: 'cat',
  usage: '[-ignoreCrc] <src> ...',
  help: 'Writes files to standard output.\n  -ignoreCrc  Skips checksum verification.',
};

export class CatCommand extends FsShellCommand {
  private verifyChecksum = true;

  protected override takeOptions(args: string[]): void {
    this.verifyChecksum = !takeFsOptions(args, { min: 1, flags: ['ignoreCrc'] }).has('ignoreCrc');
  }

  protected override async process(item: PathItem): Promise<void> {
    item.requireFile();
    const source = await item.files.open(item.path, { verifyChecksum: this.verifyChecksum });
    try {
      await this.show(item, source);
    } finally {
      await source.close();
    }
  }

  protected async show(_item: PathItem, source: ByteSource): Promise<void> {
    for await (const chunk of source) await this.shell.out.bytes(chunk);
  }
}

export const checksumCommandInfo: FsCommandInfo = {
  name: 'checksum',
  usage: '[-v] <src> ...',
  help:
    'Shows the checksum of files. It depends on their bytes, block size and checksum type.\n' +
    '  -v  Also shows the block size.',
};

export class ChecksumCommand extends FsShellCommand {
  protected override isBulk = true;
  private withBlockSize = false;

  protected override takeOptions(args: string[]): void {
    this.withBlockSize = takeFsOptions(args, { min: 1, flags: ['v'] }).has('v');
  }

  protected override async process(item: PathItem): Promise<void> {
    const status = item.requireFile();
    const checksum = await item.files.checksum(item.path);
    const shown =
      checksum === undefined ? 'NONE' : `${checksum.algorithm}\t${Buffer.from(checksum.bytes).toString('hex')}`;
    const blockSize = this.withBlockSize ? `\tBlockSize=${status.blockSizeBytes}` : '';
    this.print(`${item}\t${shown}${blockSize}`);
  }
}
