import type { PeerId } from '../raft/index.js';

/** The progress of an unfinished scrub. Its position in the store is recorded there. */
export interface ScrubProgress {
  startMs: number;
  /** See `Journal.scrub`. It is 0 when the journal and the checkpoint have been read. */
  segment?: number | undefined;
  /** The time that the rows verified so far need at the rate of a periodic scrub. */
  workMs: number;
  /** `unexplainedCrashes` at the start. A later crash may come from damage that the scrub had passed already. */
  readonly crashes: number;
}

/** The progress of the leader's parity scan. */
interface ParityScanProgress {
  /** When the latest round began. */
  readonly startMs: number;
  /** The block groups up to this number remain to be checked; undefined when the round is over. */
  readonly nextGroup?: number | undefined;
}

/** What a member remembers about its integrity across restarts. Times are in ms since the epoch. */
export interface IntegrityHistory {
  /** The end of the last scrub that the store has passed. */
  verifiedMs?: number | undefined;
  scrub?: ScrubProgress | undefined;
  parityScan?: ParityScanProgress | undefined;
  /** When the state was last replaced because it had diverged. */
  divergedMs?: number | undefined;
  /** Who has decided that the present state is wrong. */
  rejectedBy?: 'majority' | 'operator' | undefined;
  /** See `StoreDigestComparison.mismatches`. */
  mismatches: [PeerId, number][];
  /** How often the member has started with this name directory. */
  starts: number;
  /** The last starts that followed a crash, since the last clean stop. */
  crashesMs: number[];
  /** The number of crashes since the last scrub that damage may have caused. */
  unexplainedCrashes: number;
  /** True from the discovery of damage in the store until its repair. */
  isDamaged: boolean;
  /** The same for the journal. */
  isJournalDamaged?: boolean;
  /** False after a clean stop. */
  isRunning: boolean;
  /** Identifies the start of the machine before the last start of the member. */
  bootId?: string | undefined;
  /** The member addresses of the other members, for a member that loses its journal. */
  contacts?: readonly string[];
  /** True from the loss of the journal until the member votes again. */
  isRejoining?: boolean;
  /** The checksums of the cluster secret with which the member has last had a leader. */
  secretChecksums?: readonly number[];
}

/** The durable place of an IntegrityHistory. */
export interface IntegrityHistoryStore {
  readonly current: Readonly<IntegrityHistory>;
  update(changes: Partial<IntegrityHistory>): void;
}

export const EMPTY_INTEGRITY_HISTORY: Readonly<IntegrityHistory> = {
  mismatches: [],
  starts: 0,
  crashesMs: [],
  unexplainedCrashes: 0,
  isDamaged: false,
  isRunning: false,
};

/** A member keeps restarting if it has crashed this often within the window. */
export const CRASH_LOOP_THRESHOLD = { count: 3, windowMs: 10 * 60_000 } as const;

/** The changes of the history at a start. A damaged store can end the process, but cannot restart the machine. */
export function integrityHistoryAtStart(
  before: IntegrityHistory,
  nowMs: number,
  bootId: string | undefined,
): Partial<IntegrityHistory> {
  const starts = before.starts + 1;
  if (!before.isRunning) return { starts, bootId, isRunning: true, crashesMs: [] };
  return {
    starts,
    bootId,
    crashesMs: [...before.crashesMs, nowMs].slice(-CRASH_LOOP_THRESHOLD.count),
    unexplainedCrashes: before.unexplainedCrashes + (bootId === before.bootId ? 1 : 0),
  };
}

/** See `CRASH_LOOP_THRESHOLD`. */
export function isCrashLooping({ crashesMs }: IntegrityHistory, nowMs: number): boolean {
  return (
    crashesMs.filter((ms) => Math.abs(nowMs - ms) < CRASH_LOOP_THRESHOLD.windowMs).length >= CRASH_LOOP_THRESHOLD.count
  );
}
