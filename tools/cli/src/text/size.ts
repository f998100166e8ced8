import { formatWithBinaryPrefix } from '@rfs/base/java-text';

/** A count with a binary prefix, such as `1.5 K` or `64 M`. It has one decimal unless it is a whole number. */
export function humanSize(count: number): string {
  return formatWithBinaryPrefix(count, '', 1);
}

/** The count in digits, or with a prefix if the user wants readable sizes. */
export function formatSize(count: number, isHumanReadable: boolean): string {
  return isHumanReadable ? humanSize(count) : String(count);
}
