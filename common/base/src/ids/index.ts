/**
 * The only place where 64-bit ids from the wire become JavaScript numbers.
 *
 * Ordinary ids are below 2^53 and stay as they are. Apache's striped block groups count up from -2^63: the wire value
 * -2^63 + n becomes -(n + 1) in memory. No number can represent any other value exactly, so those are refused when they
 * are read.
 */

export {
  isReservedTokenSequenceNumber,
  nextTokenSequenceNumber,
  S3_TOKEN_SEQUENCE_NUMBER,
  STATELESS_TOKEN_SEQUENCE_NUMBER,
} from './delegation-tokens.js';
export { issuingNameserviceOf, MAX_NAMESERVICES, nextIdForNameservice, ROOT_GROUP } from './nameservices.js';

declare const brand: unique symbol;

export type BlockId = number & { readonly [brand]: 'BlockId' };
export type GenerationStamp = number & { readonly [brand]: 'GenerationStamp' };
export type InodeId = number & { readonly [brand]: 'InodeId' };
/** A position in the Raft log, counted from 1. The applied index is also the state id of HDFS-12943. */
export type LogIndex = number & { readonly [brand]: 'LogIndex' };
export type Term = number & { readonly [brand]: 'Term' };

/** Id of the root directory (INodeId.ROOT_INODE_ID). */
export const ROOT_INODE_ID = 16385 as InodeId;
/** The last reserved generation stamp (GenerationStamp.LAST_RESERVED_STAMP). The block of the first file gets 1001. */
export const LAST_RESERVED_GENERATION_STAMP = 1000 as GenerationStamp;
/** The last reserved block id (SequentialBlockIdGenerator.LAST_RESERVED_BLOCK_ID = 2^30). */
export const LAST_RESERVED_BLOCK_ID = 1073741824 as BlockId;

const TWO_32 = 4294967296;
const SIGN_BIT = 0x80000000;
/** The high half of 2^53. From there on, a double cannot represent every integer. */
const UNSAFE_HIGH = 0x200000;

/** Not an id: {@link idFromHalves} returns this for a value that no number can represent. */
export const UNREPRESENTABLE_ID = Number.NaN;

/** The in-memory number for a 64-bit wire value, given as two unsigned halves; UNREPRESENTABLE_ID if there is none. */
export function idFromHalves(high: number, low: number): number {
  if (high < UNSAFE_HIGH) return high * TWO_32 + low;
  if (high >= SIGN_BIT && high - SIGN_BIT < UNSAFE_HIGH) return -((high - SIGN_BIT) * TWO_32 + low + 1);
  return UNREPRESENTABLE_ID;
}

/** The high unsigned half of the wire value for `id`. */
export function idHigh(id: number): number {
  return id >= 0 ? Math.floor(id / TWO_32) : SIGN_BIT + Math.floor((-id - 1) / TWO_32);
}

/** The low unsigned half of the wire value for `id`. */
export function idLow(id: number): number {
  return id >= 0 ? id % TWO_32 : (-id - 1) % TWO_32;
}

/** True for a value that can be a 64-bit id in memory. */
export function isId(value: number): boolean {
  return Number.isSafeInteger(value);
}

/** The id as HDFS prints it in logs, file names and fsck output: the wire value as a signed decimal number. */
export function idToText(id: number): string {
  return id >= 0 ? String(id) : (-(2n ** 63n) + BigInt(-id - 1)).toString();
}

/** Parses a signed decimal id, from a file name or an operator. Returns UNREPRESENTABLE_ID if no number can represent it. */
export function idFromText(text: string): number {
  if (!/^-?\d{1,19}$/.test(text)) return UNREPRESENTABLE_ID;
  const value = BigInt.asUintN(64, BigInt(text));
  return idFromHalves(Number(value >> 32n), Number(value & 0xffffffffn));
}

/** The maximum length of a storage id, in UTF-16 code units. An id of this length fits into a key of the store. */
export const MAX_STORAGE_ID_LENGTH = 128;

/**
 * The highest value to which a migration or a reported replica may advance a log index, an id or a generation stamp. The
 * 2^51 exact numbers above it last for more than a century (docs/reference/limits.md).
 */
export const MAX_COUNTER_START = 2 ** 52 + 2 ** 51;

/** Parses a log index or an inode id in decimal. Returns undefined unless it is an exact, non-negative integer. */
export function parseCounter(text: string): number | undefined {
  return /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}
