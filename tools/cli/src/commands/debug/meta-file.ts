import { type FileHandle, open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { chunkCount, computeChunkCrcs, verifyChunkCrcs } from '@rfs/base/checksum';
import { clientSettings } from '@rfs/client/settings';
import { clientConfig } from '../../hadoop/index.js';
import { popOptionValue } from '../dfsadmin/text/args.js';
import type { DebugSubcommand } from './command.js';

/** BlockMetadataHeader: the version, the checksum type, and the bytes per checksum. */
const HEADER_BYTES = 7;
const VERSION = 1;
const KINDS: readonly string[] = ['NULL', 'CRC32', 'CRC32C'];
const CRC32C = 2;
const SUM_BYTES = 4;
/** The number of chunks that are read at a time. */
const CHUNKS = 8192;

export const verifyMetaSubcommand: DebugSubcommand = {
  usage: 'verifyMeta -meta <metadata-file> [-block <block-file>]',
  help:
    '  Verify HDFS metadata and block files.  If a block file is specified, we\n' +
    '  will verify that the checksums in the metadata file match the block\n  file.',
  async run(given, { terminal, workingDirectory }) {
    const args = [...given];
    const blockFile = popOptionValue(args, '-block');
    const metaFile = popOptionValue(args, '-meta');
    if (metaFile === undefined) {
      terminal.err('You must specify a meta file with -meta\n');
      return 1;
    }
    return withFile(resolve(workingDirectory, metaFile), 'r', async (meta) => {
      const header = await piece(meta, 0, HEADER_BYTES);
      const kind = KINDS[header[2] ?? -1];
      if (header.length < HEADER_BYTES || header.readUInt16BE(0) !== VERSION || kind === undefined) {
        terminal.err(`Failed to read HDFS metadata file header for ${metaFile}\n`);
        return 1;
      }
      const chunkBytes = header.readUInt32BE(3);
      terminal.out(`Checksum type: DataChecksum(type=${kind}, chunkSize=${chunkBytes})\n`);
      if (blockFile === undefined) return 0;
      if (header[2] !== CRC32C || chunkBytes === 0) {
        terminal.err(`rfs checks CRC32C only, and ${metaFile} has ${kind}\n`);
        return 1;
      }
      const wrongAt = await withFile(resolve(workingDirectory, blockFile), 'r', (block) =>
        compare(block, meta, chunkBytes),
      );
      if (wrongAt < 0) terminal.out(`Checksum verification succeeded on block file ${blockFile}\n`);
      else terminal.out(`verifyChunkedSums error: Checksum error: ${blockFile} at ${wrongAt}\n`);
      return wrongAt < 0 ? 0 : 1;
    });
  },
};

/** The position in the block where the first wrong chunk starts, or -1. */
async function compare(block: FileHandle, meta: FileHandle, chunkBytes: number): Promise<number> {
  for (let chunk = 0; ; chunk += CHUNKS) {
    const data = await piece(block, chunk * chunkBytes, CHUNKS * chunkBytes);
    if (data.length === 0) return -1;
    const sums = await piece(meta, HEADER_BYTES + chunk * SUM_BYTES, chunkCount(data.length, chunkBytes) * SUM_BYTES);
    const covered = Math.min(data.length, (sums.length / SUM_BYTES) * chunkBytes);
    const wrong = verifyChunkCrcs(data, 0, covered, sums, 0, chunkBytes);
    if (wrong >= 0) return (chunk + wrong) * chunkBytes;
    if (covered < data.length) return chunk * chunkBytes + covered;
  }
}

export const computeMetaSubcommand: DebugSubcommand = {
  usage: 'computeMeta -block <block-file> -out <output-metadata-file>',
  help:
    '  Compute HDFS metadata from the specified block file, and save it to\n' +
    '  the specified output metadata file.\n' +
    '\n' +
    '**NOTE: Use at your own risk!\n' +
    ' If the block file is corrupt, the new checksums will hide the corruption.',
  async run(given, context) {
    const { terminal, workingDirectory, generic } = context;
    const args = [...given];
    const blockFile = popOptionValue(args, '-block');
    if (blockFile === undefined) return printError('You must specify a block file with -block', 2);
    const outFile = popOptionValue(args, '-out');
    const settings = clientSettings(clientConfig(generic, context).config);
    const block = await open(resolve(workingDirectory, blockFile), 'r').catch(() => undefined);
    try {
      if (!(await block?.stat())?.isFile()) {
        return printError(`Block file <${blockFile}> does not exist or is not a file`, 3);
      }
      if (outFile === undefined) return printError('You must specify a output file with -out', 4);
      const out = await open(resolve(workingDirectory, outFile), 'wx').catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'EEXIST') return undefined;
        throw error;
      });
      if (out === undefined) return printError('output file already exists!', 5);
      try {
        await writeSums(block!, out, settings.bytesPerChecksum);
      } finally {
        await out.close();
      }
    } finally {
      await block?.close();
    }
    terminal.out(`Checksum calculation succeeded on block file ${blockFile} saved metadata to meta file ${outFile}\n`);
    return 0;

    function printError(text: string, code: number): number {
      terminal.err(`${text}\n`);
      return code;
    }
  },
};

async function writeSums(block: FileHandle, out: FileHandle, chunkBytes: number): Promise<void> {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(VERSION, 0);
  header.writeUInt8(CRC32C, 2);
  header.writeUInt32BE(chunkBytes, 3);
  await out.appendFile(header);
  for (let at = 0; ;) {
    const data = await piece(block, at, CHUNKS * chunkBytes);
    if (data.length === 0) return;
    at += data.length;
    const sums = Buffer.alloc(chunkCount(data.length, chunkBytes) * SUM_BYTES);
    computeChunkCrcs(data, 0, data.length, chunkBytes, sums, 0);
    await out.appendFile(sums);
  }
}

/** Reads up to `length` bytes from `position` on. Returns fewer only at the end. */
async function piece(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const buffer = Buffer.alloc(length);
  let have = 0;
  while (have < length) {
    const { bytesRead } = await file.read(buffer, have, length - have, position + have);
    if (bytesRead === 0) break;
    have += bytesRead;
  }
  return buffer.subarray(0, have);
}

async function withFile<T>(path: string, flags: string, use: (file: FileHandle) => Promise<T>): Promise<T> {
  const file = await open(path, flags);
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}
