import { parseAddress } from '@rfs/base/address';
import { numberOfLong } from '@rfs/base/bytes';
import type { Address } from '@rfs/base/config';
import { UsageError } from '../../../options/index.js';

const PREFIXES = 'kmgtpe';
const LONG_LIMIT = 2n ** 63n;

/** An invalid number, with the text of Java's NumberFormatException. */
export class NumberFormatError extends UsageError {}

/**
 * Parses a whole number with a binary prefix, such as "20m" (`StringUtils.TraditionalBinaryPrefix.string2long`). Throws
 * NumberFormatError and UsageError.
 */
export function parseBinaryPrefixedNumber(word: string): number {
  const text = word.trim();
  const last = text.at(-1) ?? '';
  if (/^\d?$/.test(last)) return numberOfLong(javaLong(text));
  const power = PREFIXES.indexOf(last.toLowerCase());
  if (power < 0) {
    throw new UsageError(
      `Invalid size prefix '${last}' in '${text}'. Allowed prefixes are k, m, g, t, p, e(case insensitive)`,
    );
  }
  const value = javaLong(text.slice(0, -1)) << BigInt(10 * (power + 1));
  if (!isLong(value)) throw new UsageError(`${text} does not fit in a Long`);
  return numberOfLong(value);
}

function javaLong(text: string): bigint {
  const value = /^[+-]?\d+$/.test(text) ? BigInt(text.replace('+', '')) : undefined;
  if (value === undefined || !isLong(value)) throw new NumberFormatError(`For input string: "${text}"`);
  return value;
}

function isLong(value: bigint): boolean {
  return value >= -LONG_LIMIT && value < LONG_LIMIT;
}

/** Parses `host:port`; both parts are required (`NetUtils.createSocketAddr`). Throws UsageError. */
export function parseHostAndPort(word: string): Address {
  const text = word.trim();
  const address = parseAddress(text);
  if (address === undefined) throw new UsageError(`Does not contain a valid host:port authority: ${text}`);
  return address;
}

/** Removes the option from `args`. Returns whether it was there. */
export function popFlag(args: string[], option: string): boolean {
  const at = args.indexOf(option);
  if (at >= 0) args.splice(at, 1);
  return at >= 0;
}

/**
 * Removes the option and its value from `args`, and returns the value. Throws UsageError when the value is missing.
 */
export function popOptionValue(args: string[], option: string): string | undefined {
  const at = args.indexOf(option);
  if (at < 0) return undefined;
  if (at + 1 === args.length) throw new UsageError(`option ${option} requires 1 argument.`);
  return args.splice(at, 2)[1];
}
