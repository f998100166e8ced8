import { RFS_VERSION } from '@rfs/base/metrics';
import type { DatanodeIDProto, DatanodeRegistrationProto } from '@rfs/protocol/messages';
import type { NamespaceIdentity } from '../store/index.js';

/** The Hadoop release whose protocols this datanode speaks. Namenodes check it (DatanodeProtocol's version check). */
export const REPORTED_HADOOP_VERSION = '3.4.1';
/** The current DataNodeLayoutVersion, as it is sent in an unsigned field. */
const LAYOUT_VERSION_UNSIGNED = -57 >>> 0;

/** The identity of this datanode for namenodes, without the fields that depend on the namespace. */
export interface DatanodeIdentity {
  readonly ipAddress: string;
  readonly hostName: string;
  /** True when `hostName` is from dfs.datanode.hostname. */
  readonly hostNameConfigured?: boolean;
  readonly datanodeUuid: string;
  readonly transferPort: number;
  readonly infoPort: number;
  readonly infoSecurePort: number;
  readonly ipcPort: number;
}

function datanodeId(address: DatanodeIdentity): DatanodeIDProto {
  return {
    ipAddr: address.ipAddress,
    hostName: address.hostName,
    datanodeUuid: address.datanodeUuid,
    xferPort: address.transferPort,
    infoPort: address.infoPort,
    ipcPort: address.ipcPort,
    infoSecurePort: address.infoSecurePort,
  };
}

/** The registration of a datanode. It is also sent with every later call. */
export function registrationOf(address: DatanodeIdentity, namespace: NamespaceIdentity): DatanodeRegistrationProto {
  return {
    datanodeID: datanodeId(address),
    storageInfo: {
      layoutVersion: LAYOUT_VERSION_UNSIGNED,
      namespceID: namespace.namespaceId >>> 0,
      clusterID: namespace.clusterId,
      cTime: namespace.cTime,
    },
    keys: {
      isBlockTokenEnabled: false,
      keyUpdateInterval: 0,
      tokenLifeTime: 0,
      currentKey: { keyId: 0, expiryDate: 0 },
      allKeys: [],
    },
    softwareVersion: REPORTED_HADOOP_VERSION,
    rfsRelease: RFS_VERSION,
    rfsPulls: true,
    rfsFederates: true,
    rfsGuardsGroups: true,
    ...(address.hostNameConfigured && { rfsHostNameConfigured: true }),
  };
}
