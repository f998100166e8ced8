import { NEWEST_LAYOUT_VERSION } from '@rfs/protocol/layout-versions';
import type { StorageInfoProto } from '@rfs/protocol/messages';
import type { ClusterIdentityRow } from '../namespace/index.js';

/**
 * The version that HDFS's servers and clients compare. Datanodes refuse a namenode below 2.1.0-beta (checkNNVersion).
 */
export const HDFS_VERSION = '3.4.1';

/** The identity in the form that datanodes keep in their VERSION files. */
export function storageInfo(identity: ClusterIdentityRow): StorageInfoProto {
  return {
    layoutVersion: NEWEST_LAYOUT_VERSION >>> 0,
    namespceID: identity.namespaceId,
    clusterID: identity.clusterId,
    cTime: identity.cTime ?? 0,
  };
}
