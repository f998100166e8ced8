import { popOptionValue } from '../dfsadmin/text/args.js';
import { VerbArgumentError } from '../dfsadmin/verbs.js';

/** CachePoolInfo.RELATIVE_EXPIRY_NEVER */
export const CACHE_EXPIRY_NEVER_MS = (2n ** 63n - 1n) / 4n;

const UNIT_MS = { s: 1000n, m: 60_000n, h: 3_600_000n, d: 86_400_000n };

/** Takes an option such as "-ttl 30m" out of `words`. Returns ms (DFSUtil.parseRelativeTime). */
export function popTtlOption(words: string[], option: string): bigint | undefined {
  const text = popOptionValue(words, option);
  if (text === undefined) return undefined;
  if (text.toLowerCase() === 'never') return CACHE_EXPIRY_NEVER_MS;
  const [, count, unit] = /^(-?\d{1,11})([smhd])$/.exec(text) ?? [];
  if (count !== undefined) return BigInt(count) * UNIT_MS[unit as keyof typeof UNIT_MS];
  throw new VerbArgumentError(
    `Error while parsing ${option.slice(1)} value: ${text} is neither "never" nor a number with s, m, h or d`,
  );
}

/** Takes an option with a whole number out of `words`. */
export function popNumberOption(words: string[], option: string): number | undefined {
  const text = popOptionValue(words, option);
  return text === undefined ? undefined : parseWholeNumber(text, option);
}

export function parseWholeNumber(text: string, what: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new VerbArgumentError(`Invalid ${what} ${text}: expected a numeric value.`);
}

/** Takes the first word that is no option out of `words`. The options with values must have been taken before. */
export function popPositionalArgument(words: string[]): string | undefined {
  const at = words.findIndex((word) => !word.startsWith('-'));
  return at < 0 ? undefined : words.splice(at, 1)[0];
}

/** DFSUtilClient.durationToString, as in "002:03:00:00.000". */
export function formatHadoopDuration(ms: bigint): string {
  const time = new Date(Number(ms % UNIT_MS.d)).toISOString().slice(11, -1);
  return `${String(ms / UNIT_MS.d).padStart(3, '0')}:${time}`;
}
