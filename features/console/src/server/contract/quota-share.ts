/** The used share of a quota: 0 without a quota, and above 1 if it is exceeded. A quota of 0 is always full. */
export function quotaShare(used: number, quota: number | null): number {
  if (quota === null) return 0;
  return quota === 0 ? 1 : used / quota;
}
