import { type Static, Type } from '@sinclair/typebox';
import {
  arraySchema,
  booleanSchema,
  countSchema,
  enumSchema,
  nullableSchema,
  numberSchema,
  requestBodySchema,
  stringSchema,
} from './schema.js';

const volume = Type.Object({
  id: stringSchema,
  type: stringSchema,
  state: enumSchema(['normal', 'read-only', 'failed']),
  capacityBytes: countSchema,
  usedBytes: countSchema,
  remainingBytes: countSchema,
  blocks: countSchema,
});

const datanode = Type.Object({
  /** The address and port, which identify the datanode in API actions. */
  name: stringSchema,
  id: stringSchema,
  hostName: stringSchema,
  url: stringSchema,
  rack: stringSchema,
  version: stringSchema,
  /** `stale`: its heartbeat is late. */
  state: enumSchema(['live', 'stale', 'dead']),
  admin: enumSchema(['in-service', 'decommissioning', 'decommissioned', 'entering-maintenance', 'in-maintenance']),
  lastContactAtMs: countSchema,
  stopping: booleanSchema,
  /** The datanode has too little space for new blocks. */
  full: booleanSchema,
  capacityBytes: countSchema,
  usedBytes: countSchema,
  remainingBytes: countSchema,
  otherBytes: countSchema,
  blocks: countSchema,
  transfers: countSchema,
  bytesReadPerSecond: nullableSchema(numberSchema),
  bytesWrittenPerSecond: nullableSchema(numberSchema),
  failedVolumes: countSchema,
  failedDirectories: arraySchema(stringSchema),
  /** Only in the response for a single datanode. */
  volumes: Type.Optional(arraySchema(volume)),
  /** Why it is called slow, in a sentence. */
  slow: nullableSchema(stringSchema),
  leavingServiceStatus: nullableSchema(
    Type.Object({
      blocksLeft: countSchema,
      openBlocks: countSchema,
      outOfServiceOnlyBlocks: countSchema,
      sinceMs: countSchema,
      leftMs: nullableSchema(countSchema),
    }),
  ),
  maintenanceUntilMs: nullableSchema(countSchema),
});
export type DatanodeJson = Static<typeof datanode>;

export const datanodeAdminRequestSchema = requestBodySchema({
  action: enumSchema(['decommission', 'maintenance', 'recommission']),
  datanodes: arraySchema(stringSchema),
  untilMs: Type.Optional(nullableSchema(countSchema)),
  dryRun: Type.Optional(booleanSchema),
});

export const datanodeListSchema = Type.Object({ atMs: countSchema, datanodes: arraySchema(datanode) });
