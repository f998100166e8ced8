import { Command, type CommandInfo } from '../command/command.js';
import { takeOptions } from '../command/options.js';
import type { ByteSource } from '../files/contract.js';
import type { Item } from '../model/item.js';

export const catInfo: CommandInfo = {
  name: 'cat',
  usage: '[-ignoreCrc] <src> ...',
  help: 'Writes files to standard output.\n  -ignoreCrc  Skips checksum verification.',
};

export class Cat extends Command {
  private verifyChecksum = true;

  protected override takeOptions(args: string[]): void {
    this.verifyChecksum = !takeOptions(args, { min: 1, flags: ['ignoreCrc'] }).has('ignoreCrc');
  }

  protected override async process(item: Item): Promise<void> {
    item.requireFile();
    const source = await item.files.open(item.path, { verifyChecksum: this.verifyChecksum });
    try {
      await this.show(item, source);
    } finally {
      await source.close();
    }
  }

  protected async show(_item: Item, source: ByteSource): Promise<void> {
    for await (const piece of source) await this.shell.out.bytes(piece);
  }
}

export const checksumInfo: CommandInfo = {
  name: 'checksum',
  usage: '[-v] <src> ...',
  help:
    'Shows the checksum of files. It depends on their bytes, block size and checksum type.\n' +
    '  -v  Also shows the block size.',
};

export class Checksum extends Command {
  private withBlockSize = false;

  protected override takeOptions(args: string[]): void {
    this.withBlockSize = takeOptions(args, { min: 1, flags: ['v'] }).has('v');
  }

  protected override async process(item: Item): Promise<void> {
    const status = item.requireFile();
    const checksum = await item.files.checksum(item.path);
    const shown =
      checksum === undefined ? 'NONE' : `${checksum.algorithm}\t${Buffer.from(checksum.bytes).toString('hex')}`;
    const blockSize = this.withBlockSize ? `\tBlockSize=${status.blockSizeBytes}` : '';
    this.shell.out.line(`${item}\t${shown}${blockSize}`);
  }
}
