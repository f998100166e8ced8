import { type Static, Type } from '@sinclair/typebox';
import {
  arraySchema,
  booleanSchema,
  countSchema,
  enumSchema,
  nullableSchema,
  numberSchema,
  stringSchema,
} from './schema.js';

/** Severity, in ascending order. */
export const severitySchema = enumSchema(['ok', 'healing', 'warning', 'danger']);
export type StatusSeverity = Static<typeof severitySchema>;

/** The recommended action and its commands. Words in capitals are placeholders. */
const advice = Type.Object({ text: stringSchema, commands: arraySchema(stringSchema) });
export type OperatorAdvice = Static<typeof advice>;

export const statusMessageSchema = Type.Object({
  kind: stringSchema,
  level: severitySchema,
  /** `{since}` stands for the time of `sinceMs`. */
  text: stringSchema,
  sinceMs: nullableSchema(countSchema),
  /** Null if the condition is a consequence of another reported condition, or needs no action. */
  advice: nullableSchema(advice),
});
export type ClusterStatusMessage = Static<typeof statusMessageSchema>;

const request = Type.Object({
  method: stringSchema,
  path: stringSchema,
  body: Type.Unsafe<object>(Type.Object({}, { additionalProperties: Type.Unknown() })),
});

const nextStep = Type.Object({
  text: stringSchema,
  page: nullableSchema(enumSchema(['datanodes', 'problems', 'namenodes', 'space', 'federation'])),
  request: nullableSchema(request),
});
export type SuggestedNextStep = Static<typeof nextStep>;

const member = Type.Object({
  id: countSchema,
  name: stringSchema,
  role: enumSchema(['namenode', 'journal']),
  state: enumSchema(['active', 'standby', 'journal', 'unreachable', 'unknown']),
  votes: booleanSchema,
  self: booleanSchema,
  rpc: stringSchema,
  url: stringSchema,
  /** The number of log entries of the leader that are not yet durable on the member. */
  lag: nullableSchema(countSchema),
  fetchedPercent: nullableSchema(countSchema),
  /** Such as "healthy" or "damaged"; null if the member has not reported recently. */
  condition: nullableSchema(stringSchema),
  /** The end of the member's last scrub that found nothing. */
  verifiedMs: nullableSchema(countSchema),
});

/** The state of the cluster, starting with the status messages. */
export const clusterOverviewSchema = Type.Object({
  atMs: countSchema,
  clusterId: stringSchema,
  /** The HDFS release that rfs is compatible with. */
  version: stringSchema,
  /** The release of rfs. */
  release: stringSchema,
  startedMs: countSchema,
  answeredBy: stringSchema,
  /** Null when the namenode that has answered knows no leader. */
  leader: nullableSchema(stringSchema),
  /** The nameservice of `namenodes`; null unless there are several nameservices. */
  nameservice: nullableSchema(stringSchema),
  state: Type.Object({
    level: severitySchema,
    text: stringSchema,
    sentences: arraySchema(statusMessageSchema),
    next: nullableSchema(nextStep),
  }),
  /** False when blocks may be missing that are not counted yet. */
  blocksKnown: booleanSchema,
  /**
   * How many namenodes, datanodes and racks may fail at once, in the weakest nameservice. Null if unknown; for
   * datanodes and racks also if no data is stored.
   */
  tolerance: Type.Object({
    namenodes: nullableSchema(countSchema),
    datanodes: nullableSchema(countSchema),
    racks: nullableSchema(countSchema),
    text: stringSchema,
  }),
  healing: nullableSchema(
    Type.Object({ remainingBytes: countSchema, bytesPerSecond: countSchema, remainingMs: nullableSchema(countSchema) }),
  ),
  namenodes: arraySchema(member),
  capacity: Type.Object({
    totalBytes: countSchema,
    usedBytes: countSchema,
    remainingBytes: countSchema,
    otherBytes: countSchema,
  }),
  /** The deleted files that can be undeleted. Their space counts as used. They are purged early while space is low. */
  deleted: Type.Object({ retentionMs: countSchema, spaceBytes: countSchema, isSpaceLow: booleanSchema }),
  /** Null while the history is too short. `fullInMs` is null unless the used space grows. */
  forecast: nullableSchema(
    Type.Object({ bytesPerDay: numberSchema, basisMs: countSchema, fullInMs: nullableSchema(numberSchema) }),
  ),
  /** The space saved by compression and deduplication. */
  saved: Type.Object({ compressionBytes: countSchema, dedupBytes: countSchema }),
  /** Null if the namespace is in LMDB. The rate and the times are averages since this namenode started. */
  store: nullableSchema(
    Type.Object({
      url: stringSchema,
      available: booleanSchema,
      checkpointLag: countSchema,
      cacheHitPercent: numberSchema,
      readMs: numberSchema,
      checkpointMs: numberSchema,
    }),
  ),
  /** Null without access policies. `ageMs` is the time since their source has last confirmed them. */
  policies: nullableSchema(Type.Object({ version: Type.Integer(), count: countSchema, ageMs: countSchema })),
  /**
   * Null unless automatic backups are configured. `ageMs` is the age of the newest complete backup; null if there is
   * none.
   */
  backups: nullableSchema(Type.Object({ directory: stringSchema, ageMs: nullableSchema(countSchema) })),
  counts: Type.Object({
    files: countSchema,
    directories: countSchema,
    blocks: countSchema,
    openFiles: countSchema,
    writers: countSchema,
    /** `live` includes `stale`, as in HDFS. */
    datanodes: Type.Object({
      live: countSchema,
      stale: countSchema,
      dead: countSchema,
      decommissioning: countSchema,
      maintenance: countSchema,
    }),
    blocksUnderReplicated: countSchema,
    blocksMissing: countSchema,
    blocksCorrupt: countSchema,
    blocksPendingReconstruction: countSchema,
    deletionsPending: countSchema,
    failedVolumes: countSchema,
  }),
  safeMode: nullableSchema(Type.Object({ manual: booleanSchema, text: stringSchema })),
});
export type ClusterOverview = Static<typeof clusterOverviewSchema>;
