/** The trimmed items of a comma-separated list, without the empty ones. */
export function splitCommaList(value: string): string[] {
  return value
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');
}
