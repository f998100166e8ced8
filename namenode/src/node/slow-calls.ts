import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import type { SlowOperationLog, SlowOperationSink } from '@rfs/base/slow-operations';
import type { ReplicationObserver } from '../consensus/replicator/index.js';

/** Hadoop's default of 0 leaves the decision to the mean and the deviation of the times. rfs uses this instead. */
const DEFAULT_THRESHOLD_MS = 1000;
/** A change may wait for the running write of the journal and then for its own, so half is enough to make it slow. */
const JOURNAL_FRACTION = 1 / 2;

/** Passes the calls that exceed the configured threshold to `record`. */
export function slowCallSink(config: Config, record: SlowOperationSink['record']): SlowOperationSink {
  return { thresholdMs: config.get(options.slowCallThresholdMs) || DEFAULT_THRESHOLD_MS, record };
}

/** Adds the slow writes of the journal in `directory` to `log`, and passes all measurements on to `observer`. */
export function recordSlowJournalWrites(
  config: Config,
  clock: Clock,
  log: SlowOperationLog,
  directory: string,
  observer: ReplicationObserver,
): ReplicationObserver {
  const { thresholdMs, record } = slowCallSink(config, (write) => log.record(write));
  return {
    appliedBatch: (entryCount, durationMs) => observer.appliedBatch(entryCount, durationMs),
    proposalRefused: () => observer.proposalRefused(),
    journalWrote(entryCount, bytes, durationMs) {
      observer.journalWrote(entryCount, bytes, durationMs);
      if (durationMs <= thresholdMs * JOURNAL_FRACTION) return;
      const tookMs = Math.round(durationMs);
      record({
        operation: 'journalWrite',
        startMs: Math.round(clock.nowMs()) - tookMs,
        tookMs,
        timesMs: { sync: tookMs },
        step: 'sync',
        slowMs: tookMs,
        volume: directory,
      });
    },
  };
}
