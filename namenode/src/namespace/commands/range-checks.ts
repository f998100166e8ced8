import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { LoggedBlock, LoggedEdek } from '../../generated/command.js';
import type { Refusal } from '../refusal.js';
import { MAX_PRINCIPAL_NAME_LENGTH } from '../rows/string-table.js';
import { MAX_TOKEN_NAME_LENGTH } from '../tokens/delegation-tokens.js';

/** Refuses a number of a command that is outside its range. */
type RangeCheck = (value: number) => Refusal | undefined;

/**
 * The check for the numbers from `min` to `max`. NaN is in no range: it means an id that cannot be stored as a number.
 * @param what the name of the number in refusals
 */
export function createRangeCheck(
  what: string,
  min: number,
  max: number,
  code: ExceptionCode = 'HadoopIllegalArgumentException',
): RangeCheck {
  return (value) =>
    value >= min && value <= max ? undefined : failure(code, `The ${what} ${value} is not between ${min} and ${max}`);
}

/** The `ranges` of a command that has no numbers to check. */
export const skipFieldRangeChecks = (): undefined => undefined;

/** Checks the items in order, and returns the first refusal. */
export function findFirstRefusal<T>(items: readonly T[], check: (item: T) => Refusal | undefined): Refusal | undefined {
  for (const item of items) {
    const refusal = check(item);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/**
 * The largest size of a block in bytes, and also the largest preferred block size. With this limit, the totals of a
 * file stay exact numbers. No disk today can store a larger file.
 */
export const MAX_BLOCK_BYTES = 2 ** 39;

// The ranges that several kinds of commands share. Other ranges are declared next to their commands.
export const checkBlockLengthRange = createRangeCheck('length of a block', 0, MAX_BLOCK_BYTES);
export const checkGenerationStampRange = createRangeCheck(
  'generation stamp',
  0,
  Number.MAX_SAFE_INTEGER,
  'IOException',
);
export const checkTimestampRange = createRangeCheck('time', 0, Number.MAX_SAFE_INTEGER);
export const checkInodeIdRange = createRangeCheck('inode id', 0, Number.MAX_SAFE_INTEGER - 1);
export const checkLimitRange = createRangeCheck('limit', 0, 2 ** 32 - 1, 'IllegalArgumentException');
/**
 * HDFS's storage policy ids have four bits (BlockStoragePolicySuite). The totals of directories use higher ids for
 * snapshots.
 */
export const checkStoragePolicyRange = createRangeCheck('storage policy', 0, 15);
export const checkClientNameLength = createRangeCheck('length of the client name', 0, MAX_PRINCIPAL_NAME_LENGTH);
export const checkEcPolicyNameLength = createRangeCheck(
  'length of the name of an erasure coding policy',
  0,
  MAX_PRINCIPAL_NAME_LENGTH,
);
export const checkKeyVersionNameLength = createRangeCheck(
  'length of the name of a key version',
  3,
  MAX_PRINCIPAL_NAME_LENGTH + 16,
);
export const checkTokenNameLength = createRangeCheck('length of a name in a token', 0, MAX_TOKEN_NAME_LENGTH);

const blockIdRange = createRangeCheck('block id', -Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER, 'IOException');
const edekRange = createRangeCheck('length of an encrypted key', 16, 32, 'IOException');
const ivRange = createRangeCheck('length of an initialization vector', 16, 16, 'IOException');
const issuersRange = createRangeCheck('number of issuers of a token', 0, 2);

export function checkBlockFieldRanges(block: LoggedBlock | undefined): Refusal | undefined {
  return (
    block &&
    (blockIdRange(block.blockId) ??
      checkGenerationStampRange(block.stamp) ??
      checkBlockLengthRange(block.lengthBytes ?? 0))
  );
}

export function checkEdekLengths({ key, iv, ezKeyVersionName }: LoggedEdek): Refusal | undefined {
  return edekRange(key.length) ?? ivRange(iv.length) ?? checkKeyVersionNameLength(ezKeyVersionName.length);
}

export function checkTokenIssuerLimits(names: readonly string[]): Refusal | undefined {
  return issuersRange(names.length) ?? findFirstRefusal(names, (name) => checkTokenNameLength(name.length));
}
