import { MalformedBytes } from '@rfs/base/bytes';
import type { CommandInfo } from '../command/command.js';
import { ShellError } from '../command/errors.js';
import type { ByteSource } from '../files/contract.js';
import type { Item } from '../model/item.js';
import { Cat } from './cat.js';

export const textInfo: CommandInfo = {
  name: 'text',
  usage: '[-ignoreCrc] <src> ...',
  help:
    'Like cat, but decompresses files (gzip, or by the name .gz, .bz2, .deflate, .snappy, .lz4, .zst). It shows sequence\n' +
    'files as lines with key, tab and value, and Avro files as JSON.',
};

export class Text extends Cat {
  protected override async show(item: Item, source: ByteSource): Promise<void> {
    // Imported on demand, because these modules load native libraries that no other command needs.
    const { avroFileLines } = await import('../records/avro-file.js');
    const { sequenceFileLines } = await import('../records/sequence-file.js');
    const { ChunkReader, codecOfName, gunzip } = await import('@rfs/client/compression');
    const input = new ChunkReader(source);
    try {
      const head = Buffer.from(await input.peek(3)).toString('latin1');
      if (head === 'SEQ') await this.lines(sequenceFileLines(input));
      else if (head === 'Obj') await this.lines(avroFileLines(input));
      else {
        const codec = head.startsWith('\x1f\x8b') ? gunzip : head.length < 2 ? undefined : codecOfName(item.path);
        const pieces = codec === undefined ? input.rest() : codec(input.rest());
        for await (const piece of pieces) await this.shell.out.bytes(piece);
      }
    } catch (error) {
      if (error instanceof MalformedBytes) throw new ShellError(`${item}: ${error.message}`);
      throw error;
    }
  }

  private async lines(lines: AsyncIterable<string>): Promise<void> {
    for await (const line of lines) {
      this.shell.out.text(line);
      await this.shell.out.settle();
    }
  }
}
