import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { CRC32_POLYNOMIAL, CRC32C_POLYNOMIAL, combineCrcs } from '@rfs/base/checksum';
import { idToText } from '@rfs/base/ids';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  BlockChecksumTypeProto,
  ChecksumTypeProto,
  type LocatedBlockProto,
  type LocatedBlocksProto,
  type OpBlockChecksumResponseProto,
} from '@rfs/protocol/messages';
import type { DatanodeDialer } from '../network/index.js';
import type { ClientSettings } from '../settings/index.js';
import { md5OfChecksums } from './md5.js';
import { blockChecksumRequest, blockGroupChecksumRequest, requestChecksum } from './requests.js';

/** A file checksum in HDFS's format. */
export interface FileChecksum {
  /** For example `MD5-of-0MD5-of-512CRC32C` or `COMPOSITE-CRC32C`. */
  readonly algorithm: string;
  /** Either the bytes per CRC, the CRCs per block and an MD5, or one CRC. */
  readonly bytes: Uint8Array;
}

export interface FileChecksumOptions {
  /** Covers only this many bytes from the start of the file. */
  readonly lengthBytes?: number;
  /** Replaces the setting dfs.checksum.combine.mode. */
  readonly mode?: ClientSettings['checksumCombineMode'];
}

const BLOCK_TYPES = {
  MD5MD5CRC: BlockChecksumTypeProto.MD5CRC,
  COMPOSITE_CRC: BlockChecksumTypeProto.COMPOSITE_CRC,
} as const;
const TYPE_NAMES: Record<number, string> = {
  [ChecksumTypeProto.CHECKSUM_NULL]: 'NULL',
  [ChecksumTypeProto.CHECKSUM_CRC32]: 'CRC32',
  [ChecksumTypeProto.CHECKSUM_CRC32C]: 'CRC32C',
};

/**
 * The checksum of a file, computed from the checksums of its blocks (FileChecksumHelper). Each block's checksum comes
 * from a datanode that stores the block. There are two modes. In the first, the result is the MD5 of the MD5s of the
 * blocks' CRCs; it is equal for files with the same bytes, block lengths and checksum type. In the second, it is the
 * CRC of the whole file, which depends only on the bytes. The blocks must be those that contain the first
 * `options.lengthBytes` bytes.
 */
export async function fileChecksum(
  path: string,
  { blocks, ecPolicy }: Pick<LocatedBlocksProto, 'blocks' | 'ecPolicy'>,
  options: FileChecksumOptions,
  settings: ClientSettings,
  dialer: DatanodeDialer,
): Promise<FileChecksum> {
  const { lengthBytes = Number.MAX_SAFE_INTEGER, mode = settings.checksumCombineMode } = options;
  const checksums: Uint8Array[] = [];
  let first: OpBlockChecksumResponseProto | undefined;
  let crc = 0;
  for (const block of blocks) {
    const countedBytes = Math.min(block.b.numBytes ?? 0, lengthBytes - block.offset);
    const how = { blockChecksumType: BLOCK_TYPES[mode], stripeLength: 0 };
    const request =
      ecPolicy === undefined
        ? blockChecksumRequest(block, countedBytes, how)
        : blockGroupChecksumRequest(block, ecPolicy, countedBytes, how);
    const response = await requestAny(path, block, request, settings, dialer);
    first ??= response;
    checkCompatible(first, response, mode);
    if (mode === 'MD5MD5CRC') checksums.push(response.blockChecksum);
    else crc = combineCrcs(crc, readCrc(response.blockChecksum), countedBytes, polynomialOf(first));
  }
  // A file without blocks always gets HDFS's oldest checksum type, whatever mode is requested.
  if (mode === 'MD5MD5CRC' || first === undefined) return md5OfMd5s(checksums, first);
  const writer = new ByteWriter(4);
  writer.int32(crc | 0);
  return { algorithm: `COMPOSITE-${typeName(first)}`, bytes: writer.copy() };
}

function checkCompatible(
  first: OpBlockChecksumResponseProto,
  next: OpBlockChecksumResponseProto,
  mode: ClientSettings['checksumCombineMode'],
): void {
  let problem = '';
  if (mode === 'COMPOSITE_CRC') {
    if (next.crcType !== first.crcType) problem = 'DataChecksum.Type.MIXED is not supported for COMPOSITE_CRC';
  } else if (next.bytesPerCrc !== first.bytesPerCrc) {
    problem = `Byte-per-checksum not matched: bpc=${next.bytesPerCrc} but bytesPerCRC=${first.bytesPerCrc}`;
  }
  if (problem !== '') throw refusalError('IOException', problem);
}

function md5OfMd5s(checksums: readonly Uint8Array[], first: OpBlockChecksumResponseProto | undefined): FileChecksum {
  const writer = new ByteWriter(28);
  const perCrc = first?.bytesPerCrc ?? 0;
  // The number of CRCs per block only matters when there are several blocks.
  const perBlock = checksums.length > 1 ? (first?.crcPerBlock ?? 0) : 0;
  writer.int32(perCrc);
  writer.int64(perBlock);
  writer.bytes(md5OfChecksums(checksums));
  return { algorithm: `MD5-of-${perBlock}MD5-of-${perCrc}${typeName(first)}`, bytes: writer.copy() };
}

function typeName(response: OpBlockChecksumResponseProto | undefined): string {
  return TYPE_NAMES[response?.crcType ?? ChecksumTypeProto.CHECKSUM_CRC32] ?? 'CRC32';
}

function polynomialOf({ crcType }: OpBlockChecksumResponseProto): number {
  return crcType === ChecksumTypeProto.CHECKSUM_CRC32 ? CRC32_POLYNOMIAL : CRC32C_POLYNOMIAL;
}

function readCrc(bytes: Uint8Array): number {
  return new ByteReader(bytes).uint32();
}

async function requestAny(
  path: string,
  block: LocatedBlockProto,
  request: Uint8Array,
  settings: ClientSettings,
  dialer: DatanodeDialer,
): Promise<OpBlockChecksumResponseProto> {
  const failures: string[] = [];
  for (const { id } of block.locs) {
    const response = await requestChecksum(id, block.blockToken, request, settings.socketTimeoutMs, dialer);
    if (typeof response !== 'string') return response;
    failures.push(`${id.ipAddr}:${id.xferPort}: ${response}`);
  }
  const text = `Fail to get block checksum for block ${idToText(block.b.blockId)} of ${path}`;
  throw refusalError('IOException', `${text} (${failures.join('; ') || 'no replica'})`);
}
