import { type BlockId, type GenerationStamp, isId } from '@rfs/base/ids';
import {
  type ChecksumProto,
  type DatanodeInfoProto,
  type ExtendedBlockProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { type Block, type ChecksumFormat, type StorageType, toChecksumFormat } from '../store/index.js';

/** The block in a request. */
export function blockFromProto(proto: ExtendedBlockProto): Block {
  return {
    poolId: proto.poolId,
    blockId: proto.blockId as BlockId,
    generationStamp: proto.generationStamp as GenerationStamp,
    lengthBytes: proto.numBytes ?? 0,
  };
}

/** Throws unless the id and the stamps can be in the names of a replica's files. */
export function checkBlockIdAndStamps({ blockId, generationStamp }: Block, newStamp = 0): void {
  if (!isId(blockId)) throw new Error('the block id is out of range');
  for (const stamp of [generationStamp, newStamp]) {
    if (!Number.isSafeInteger(stamp) || stamp < 0) throw new Error('the generation stamp is out of range');
  }
}

export function blockToProto(block: Block): ExtendedBlockProto {
  return {
    poolId: block.poolId,
    blockId: block.blockId,
    generationStamp: block.generationStamp,
    numBytes: block.lengthBytes,
  };
}

/** Null for a checksum type that we cannot compute. */
export function checksumFormatFromProto(proto: ChecksumProto): ChecksumFormat | null {
  return toChecksumFormat(proto.type, proto.bytesPerChecksum);
}

export function checksumFormatToProto(format: ChecksumFormat): ChecksumProto {
  return { type: format.type, bytesPerChecksum: format.bytesPerChecksum };
}

const STORAGE_TYPES: Readonly<Record<StorageType, StorageTypeProto>> = {
  DISK: StorageTypeProto.DISK,
  SSD: StorageTypeProto.SSD,
  ARCHIVE: StorageTypeProto.ARCHIVE,
  RAM_DISK: StorageTypeProto.RAM_DISK,
  NVDIMM: StorageTypeProto.NVDIMM,
};

export function storageTypeToProto(type: StorageType): StorageTypeProto {
  return STORAGE_TYPES[type];
}

/** Returns DISK for a type that our volumes cannot have. */
export function storageTypeFromProto(proto: StorageTypeProto | undefined): StorageType {
  const types = Object.keys(STORAGE_TYPES) as StorageType[];
  return types.find((type) => STORAGE_TYPES[type] === proto) ?? 'DISK';
}

/** `ip:xferPort`, with exactly the text that clients look for in firstBadLink (DatanodeID.getXferAddr). */
export function transferAddress(target: DatanodeInfoProto): string {
  return `${target.id.ipAddr}:${target.id.xferPort}`;
}
