const two = (value: number): string => String(value).padStart(2, '0');

/** The name of a trash checkpoint, such as `261121083000`, in the machine's time zone (TrashPolicyDefault). */
export function trashCheckpointName(ms: number): string {
  const date = new Date(ms);
  const parts = [date.getFullYear() % 100, date.getMonth() + 1, date.getDate(), date.getHours(), date.getMinutes()];
  return [...parts, date.getSeconds()].map(two).join('');
}

/**
 * The time in ms from the name of a trash checkpoint, with or without seconds or a suffix such as `-2`; undefined for
 * other names.
 */
export function trashCheckpointTime(name: string): number | undefined {
  const match = /^(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)?/.exec(name);
  if (match === null) return undefined;
  const [year, month, day, hour, minute, second] = match.slice(1).map((part) => Number(part ?? 0));
  return new Date(2000 + year!, month! - 1, day!, hour!, minute!, second!).getTime();
}
