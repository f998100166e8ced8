const two = (value: number): string => String(value).padStart(2, '0');

/** `2026-11-21 09:30` in the machine's time zone. */
export function formatLocalDateTime(ms: number): string {
  const date = new Date(ms);
  const day = `${String(date.getFullYear()).padStart(4, '0')}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  return `${day} ${two(date.getHours())}:${two(date.getMinutes())}`;
}

/** `2026-11-21 08:30:00` in UTC. */
export function formatUtcDateTime(ms: number): string {
  return new Date(ms).toISOString().slice(0, 19).replace('T', ' ');
}

/** Parses `yyyyMMdd:HHmmss` in the machine's time zone. Returns ms, or undefined for another format. */
export function parseTouchTime(text: string): number | undefined {
  const match = /^(\d{4})(\d\d)(\d\d):(\d\d)(\d\d)(\d\d)/.exec(text);
  if (match === null) return undefined;
  const [year, month, day, hour, minute, second] = match.slice(1).map(Number);
  return new Date(year!, month! - 1, day!, hour!, minute!, second!).getTime();
}
