import { type Static, Type } from '@sinclair/typebox';
import { count, flag, list, number, oneOf, orNull, text } from './schema.js';

/** Severity, in ascending order. */
export const level = oneOf(['ok', 'healing', 'warning', 'danger']);
export type Level = Static<typeof level>;

/** The recommended action and its commands. Words in capitals are placeholders. */
const advice = Type.Object({ text, commands: list(text) });
export type Advice = Static<typeof advice>;

export const sentence = Type.Object({ kind: text, level, text, sinceMs: orNull(count), advice: orNull(advice) });
export type Sentence = Static<typeof sentence>;

const request = Type.Object({
  method: text,
  path: text,
  body: Type.Unsafe<object>(Type.Object({}, { additionalProperties: Type.Unknown() })),
});

const nextStep = Type.Object({
  text,
  page: orNull(oneOf(['datanodes', 'problems', 'namenodes', 'space', 'federation'])),
  request: orNull(request),
});
export type NextStep = Static<typeof nextStep>;

const member = Type.Object({
  id: count,
  name: text,
  role: oneOf(['namenode', 'journal']),
  state: oneOf(['active', 'standby', 'journal', 'unreachable', 'unknown']),
  votes: flag,
  self: flag,
  rpc: text,
  url: text,
  lag: orNull(count),
  fetchedPercent: orNull(count),
  /** Such as "healthy" or "damaged"; null if the member has not reported recently. */
  condition: orNull(text),
  /** The end of the member's last scrub that found nothing. */
  verifiedMs: orNull(count),
});

/** The state of the cluster, starting with the status messages. */
export const overview = Type.Object({
  atMs: count,
  clusterId: text,
  /** The HDFS release that rfs is compatible with. */
  version: text,
  /** The release of rfs. */
  release: text,
  startedMs: count,
  answeredBy: text,
  leader: orNull(text),
  /** The nameservice of `namenodes`; null unless there are several nameservices. */
  nameservice: orNull(text),
  state: Type.Object({ level, text, sentences: list(sentence), next: orNull(nextStep) }),
  /** False when blocks may be missing that are not counted yet. */
  blocksKnown: flag,
  /**
   * How many namenodes, datanodes and racks may fail at once, in the weakest nameservice. Null if unknown; for
   * datanodes and racks also if no data is stored.
   */
  tolerance: Type.Object({ namenodes: orNull(count), datanodes: orNull(count), racks: orNull(count), text }),
  healing: orNull(Type.Object({ remainingBytes: count, bytesPerSecond: count, remainingMs: orNull(count) })),
  namenodes: list(member),
  capacity: Type.Object({ totalBytes: count, usedBytes: count, remainingBytes: count, otherBytes: count }),
  /** The deleted files that can be undeleted. Their space counts as used. They are purged early while space is low. */
  deleted: Type.Object({ retentionMs: count, spaceBytes: count, isSpaceLow: flag }),
  /** Null while the history is too short. `fullInMs` is null unless the used space grows. */
  forecast: orNull(Type.Object({ bytesPerDay: number, basisMs: count, fullInMs: orNull(number) })),
  /** The space saved by compression and deduplication. */
  saved: Type.Object({ compressionBytes: count, dedupBytes: count }),
  /** Null if the namespace is in LMDB. The rate and the times are averages since this namenode started. */
  store: orNull(
    Type.Object({
      url: text,
      available: flag,
      checkpointLag: count,
      cacheHitPercent: number,
      readMs: number,
      checkpointMs: number,
    }),
  ),
  /** Null without access policies. `ageMs` is the time since their source has last confirmed them. */
  policies: orNull(Type.Object({ version: Type.Integer(), count, ageMs: count })),
  /**
   * Null unless automatic backups are configured. `ageMs` is the age of the newest complete backup; null if there is
   * none.
   */
  backups: orNull(Type.Object({ directory: text, ageMs: orNull(count) })),
  counts: Type.Object({
    files: count,
    directories: count,
    blocks: count,
    openFiles: count,
    writers: count,
    /** `live` includes `stale`, as in HDFS. */
    datanodes: Type.Object({ live: count, stale: count, dead: count, decommissioning: count, maintenance: count }),
    blocksUnderReplicated: count,
    blocksMissing: count,
    blocksCorrupt: count,
    blocksPendingReconstruction: count,
    deletionsPending: count,
    failedVolumes: count,
  }),
  safeMode: orNull(Type.Object({ manual: flag, text })),
});
export type Overview = Static<typeof overview>;
