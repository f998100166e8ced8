import { NEWEST_LAYOUT } from '@rfs/protocol/layouts';
import type { StorageInfoProto } from '@rfs/protocol/messages';
import type { IdentityRow } from '../namespace/index.js';

/**
 * The version that HDFS's servers and clients compare. Datanodes refuse a namenode below 2.1.0-beta (checkNNVersion).
 */
export const HDFS_VERSION = '3.4.1';

/** The identity in the form that datanodes keep in their VERSION files. */
export function storageInfo(identity: IdentityRow): StorageInfoProto {
  return {
    layoutVersion: NEWEST_LAYOUT >>> 0,
    namespceID: identity.namespaceId,
    clusterID: identity.clusterId,
    cTime: identity.cTime ?? 0,
  };
}
