import { type Static, Type } from '@sinclair/typebox';
import { count, flag, list, number, oneOf, orNull, requestBody, text } from './schema.js';

const volume = Type.Object({
  id: text,
  type: text,
  state: oneOf(['normal', 'read-only', 'failed']),
  capacityBytes: count,
  usedBytes: count,
  remainingBytes: count,
  blocks: count,
});

const datanode = Type.Object({
  name: text,
  id: text,
  hostName: text,
  url: text,
  rack: text,
  version: text,
  state: oneOf(['live', 'stale', 'dead']),
  admin: oneOf(['in-service', 'decommissioning', 'decommissioned', 'entering-maintenance', 'in-maintenance']),
  lastContactAtMs: count,
  stopping: flag,
  /** The datanode has too little space for new blocks. */
  full: flag,
  capacityBytes: count,
  usedBytes: count,
  remainingBytes: count,
  otherBytes: count,
  blocks: count,
  transfers: count,
  bytesReadPerSecond: orNull(number),
  bytesWrittenPerSecond: orNull(number),
  failedVolumes: count,
  failedDirectories: list(text),
  volumes: Type.Optional(list(volume)),
  slow: orNull(text),
  leavingServiceStatus: orNull(
    Type.Object({
      blocksLeft: count,
      openBlocks: count,
      outOfServiceOnlyBlocks: count,
      sinceMs: count,
      leftMs: orNull(count),
    }),
  ),
  maintenanceUntilMs: orNull(count),
});
export type DatanodeJson = Static<typeof datanode>;

export const datanodeRequest = requestBody({
  action: oneOf(['decommission', 'maintenance', 'recommission']),
  datanodes: list(text),
  untilMs: Type.Optional(orNull(count)),
  dryRun: Type.Optional(flag),
});

export const datanodes = Type.Object({ atMs: count, datanodes: list(datanode) });
