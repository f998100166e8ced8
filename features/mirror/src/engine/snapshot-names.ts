// The names of the mirror's snapshots, and which of them are kept.

const HOUR_MS = 3_600_000;
/** The number of the target's newest snapshots that are kept, in addition to one for each hour. */
const RECENT_COUNT = 10;

const NAME = /^mirror-([\da-f]+)-(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d\.\d{3})$/;

/** A time in UTC as part of a name: `20261229-021500.000`. */
export function formatSnapshotTimestamp(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/[-:Z]/g, '').replace('T', '-');
}

/**
 * @param mirrorId a random id, which makes the name unique and keeps mirrors of one source from deleting each other's
 * snapshots
 */
export function snapshotName(mirrorId: string, timeMs: number): string {
  return `mirror-${mirrorId}-${formatSnapshotTimestamp(timeMs)}`;
}

/** When a mirror began to take this snapshot, and which mirror. Undefined for a snapshot that no mirror created. */
export function parseSnapshotName(name: string): { readonly mirrorId: string; readonly timeMs: number } | undefined {
  const [, mirrorId, year, month, day, hour, minute, second] = NAME.exec(name) ?? [];
  if (mirrorId === undefined) return undefined;
  return { mirrorId, timeMs: Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`) };
}

/**
 * The snapshots of one mirror that can be deleted. `newest` is kept and, among those at most `keepMs` older, the last
 * ten and the first of each hour.
 */
export function expiredSnapshots(names: readonly string[], newest: string, keepMs: number): string[] {
  const { mirrorId, timeMs: newestMs } = parseSnapshotName(newest)!;
  const own = names.filter((name) => parseSnapshotName(name)?.mirrorId === mirrorId).sort();
  const times = own.map((name) => parseSnapshotName(name)!.timeMs);
  return own.filter((name, at) => {
    const isFirstOfHour = at === 0 || Math.floor(times[at - 1]! / HOUR_MS) !== Math.floor(times[at]! / HOUR_MS);
    const ageMs = newestMs - times[at]!;
    const isKept = ageMs > 0 && ageMs <= keepMs && (isFirstOfHour || at >= own.length - RECENT_COUNT);
    return name !== newest && !isKept;
  });
}
