import { raftGroupProtocol } from '@rfs/namenode/consensus/peers';
import { type MessageOf, type Protocol, protocols, type RpcMethodSet } from '@rfs/protocol/rpc';

/** Every user may call it. For files, their permissions decide. */
const ANYBODY = 'anybody';

/**
 * Who may make a call. Either everybody may, or only superusers and the users that run datanodes. In the second case
 * the entry is a request, with which the test checks that other users are refused. The compiler requires an entry for
 * every call of a protocol. Calls that are not implemented yet have the rights of HDFS.
 */
type Rights<Methods extends RpcMethodSet> = {
  readonly [Name in keyof Methods]: typeof ANYBODY | MessageOf<Methods[Name]['request']>;
};

const src = '/';
const path = '/';
const reqInfo = { reqSource: 0 as const };
const ports = { xferPort: 1, infoPort: 1, ipcPort: 1 };
const datanodeID = { ipAddr: '127.0.0.1', hostName: 'made-up', datanodeUuid: 'made-up', ...ports };
const key = { keyId: 0, expiryDate: 0 };
const registration = {
  datanodeID,
  storageInfo: { layoutVersion: 0, namespceID: 0, clusterID: '', cTime: 0 },
  keys: { isBlockTokenEnabled: false, keyUpdateInterval: 0, tokenLifeTime: 0, currentKey: key, allKeys: [] },
  softwareVersion: '3.4.1',
};
const blockPoolId = 'BP-1';
const block = { poolId: blockPoolId, blockId: 1, generationStamp: 1 };
const none = new Uint8Array(0);
const blockToken = { identifier: none, password: none, kind: '', service: '' };
const located = { b: block, offset: 0, locs: [], corrupt: false, blockToken };
const lists = { isCached: [], blockTokens: [], storageTypes: [], storageIDs: [], blockIndices: none };

/** ClientProtocol (NameNodeRpcServer, FSNamesystem.checkSuperuserPrivilege). */
const client: Rights<typeof protocols.client.methods> = {
  getBlockLocations: ANYBODY,
  getServerDefaults: ANYBODY,
  create: ANYBODY,
  append: ANYBODY,
  setReplication: ANYBODY,
  setStoragePolicy: ANYBODY,
  unsetStoragePolicy: ANYBODY,
  getStoragePolicy: ANYBODY,
  getStoragePolicies: ANYBODY,
  setPermission: ANYBODY,
  setOwner: ANYBODY,
  abandonBlock: ANYBODY,
  addBlock: ANYBODY,
  getAdditionalDatanode: ANYBODY,
  complete: ANYBODY,
  reportBadBlocks: ANYBODY,
  concat: ANYBODY,
  truncate: ANYBODY,
  rename: ANYBODY,
  rename2: ANYBODY,
  rfsPublish: ANYBODY,
  delete: ANYBODY,
  mkdirs: ANYBODY,
  getListing: ANYBODY,
  getBatchedListing: ANYBODY,
  renewLease: ANYBODY,
  recoverLease: ANYBODY,
  getFsStats: ANYBODY,
  getFsReplicatedBlockStats: ANYBODY,
  getFsECBlockGroupStats: ANYBODY,
  getDatanodeReport: { type: 1 },
  getDatanodeStorageReport: { type: 1 },
  getPreferredBlockSize: ANYBODY,
  setSafeMode: { action: 2 },
  saveNamespace: {},
  rollEdits: {},
  restoreFailedStorage: { arg: 'check' },
  refreshNodes: {},
  finalizeUpgrade: {},
  upgradeStatus: ANYBODY,
  rollingUpgrade: { action: 1 },
  listCorruptFileBlocks: { path },
  metaSave: { filename: 'x' },
  getFileInfo: ANYBODY,
  getLocatedFileInfo: ANYBODY,
  addCacheDirective: ANYBODY,
  modifyCacheDirective: ANYBODY,
  removeCacheDirective: ANYBODY,
  listCacheDirectives: ANYBODY,
  addCachePool: { info: { poolName: 'p' } },
  modifyCachePool: { info: { poolName: 'p' } },
  removeCachePool: { poolName: 'p' },
  listCachePools: ANYBODY,
  getFileLinkInfo: ANYBODY,
  getContentSummary: ANYBODY,
  setQuota: { path, namespaceQuota: 10, storagespaceQuota: 10 },
  fsync: ANYBODY,
  setTimes: ANYBODY,
  createSymlink: ANYBODY,
  getLinkTarget: ANYBODY,
  updateBlockForPipeline: ANYBODY,
  updatePipeline: ANYBODY,
  getDelegationToken: ANYBODY,
  renewDelegationToken: ANYBODY,
  cancelDelegationToken: ANYBODY,
  setBalancerBandwidth: { bandwidth: 1 },
  getDataEncryptionKey: ANYBODY,
  createSnapshot: ANYBODY,
  renameSnapshot: ANYBODY,
  allowSnapshot: { snapshotRoot: path },
  disallowSnapshot: { snapshotRoot: path },
  getSnapshottableDirListing: ANYBODY,
  getSnapshotListing: ANYBODY,
  deleteSnapshot: ANYBODY,
  getSnapshotDiffReport: ANYBODY,
  getSnapshotDiffReportListing: ANYBODY,
  isFileClosed: ANYBODY,
  modifyAclEntries: ANYBODY,
  removeAclEntries: ANYBODY,
  removeDefaultAcl: ANYBODY,
  removeAcl: ANYBODY,
  setAcl: ANYBODY,
  getAclStatus: ANYBODY,
  setXAttr: ANYBODY,
  getXAttrs: ANYBODY,
  listXAttrs: ANYBODY,
  removeXAttr: ANYBODY,
  checkAccess: ANYBODY,
  createEncryptionZone: { src },
  listEncryptionZones: { id: 0 },
  reencryptEncryptionZone: { action: 2, zone: path },
  listReencryptionStatus: { id: 0 },
  getEZForPath: ANYBODY,
  setErasureCodingPolicy: ANYBODY,
  unsetErasureCodingPolicy: ANYBODY,
  getECTopologyResultForPolicies: { policies: [] },
  getErasureCodingPolicies: ANYBODY,
  addErasureCodingPolicies: { ecPolicies: [] },
  removeErasureCodingPolicy: { ecPolicyName: 'x' },
  enableErasureCodingPolicy: { ecPolicyName: 'x' },
  disableErasureCodingPolicy: { ecPolicyName: 'x' },
  getErasureCodingPolicy: ANYBODY,
  getErasureCodingCodecs: ANYBODY,
  getCurrentEditLogTxid: {},
  getEditsFromTxid: { txid: 1 },
  getQuotaUsage: ANYBODY,
  listOpenFiles: { id: 0, types: [1], path },
  msync: ANYBODY,
  satisfyStoragePolicy: ANYBODY,
  getHAServiceState: ANYBODY,
  getSlowDatanodeReport: ANYBODY,
  getEnclosingRoot: ANYBODY,
  rfsSwapBlocks: { fileId: 0 },
  rfsCreateS3Key: { user: 'another' },
  rfsListTokens: { user: 'another' },
  rfsListRevocations: ANYBODY,
  rfsGetTrial: ANYBODY,
  rfsFinalizeTrial: {},
  rfsCheckStorageReports: ANYBODY,
  rfsDeclareLost: { name: 'nobody' },
  rfsGetEntry: ANYBODY,
  rfsListEntries: ANYBODY,
  rfsIsInMirrorTarget: ANYBODY,
  rfsAdoptReplicas: { src, clientName: 'made-up' },
  rfsListDeleted: ANYBODY,
  rfsUndelete: ANYBODY,
  rfsFindDeleted: { src: '/' },
  rfsPurgeDeleted: { src: '/' },
  rfsListS3Keys: { user: 'another' },
  rfsRevokeS3Key: ANYBODY,
  rfsGetS3Secret: { accessKeyId: 'x' },
  rfsFederationStatus: ANYBODY,
  rfsAddNameservice: { address: '' },
  rfsMove: { kind: 1, path },
  rfsRemoveNameservice: { name: '' },
  rfsRecoverFederation: { isConfirmed: false },
  rfsCancelMove: { id: 0 },
  rfsFollowAdvice: { id: '' },
};

/** HDFS without service authorization accepts these calls from everybody. */
const datanode: Rights<typeof protocols.datanode.methods> = {
  registerDatanode: { registration },
  sendHeartbeat: { registration, reports: [], slowPeers: [], slowDisks: [], rfsDigests: [] },
  blockReport: { registration, blockPoolId, reports: [] },
  cacheReport: { registration, blockPoolId, blocks: [] },
  blockReceivedAndDeleted: { registration, blockPoolId, blocks: [] },
  errorReport: { registartion: registration, errorCode: 0, msg: '' },
  versionRequest: {},
  reportBadBlocks: { blocks: [] },
  commitBlockSynchronization: {
    block,
    newGenStamp: 2,
    newLength: 0,
    closeFile: true,
    deleteBlock: true,
    newTaragets: [],
    newTargetStorages: [],
  },
  rfsListDatanodes: {},
  rfsCheckWriter: { block, user: '', additionalChecks: [] },
  rfsCheckReplicaLength: { block, datanodeUuid: '' },
};

/** In HDFS, only `versionRequest` is open to everybody. But only users that may make the other calls need it. */
const namenode: Rights<typeof protocols.namenode.methods> = {
  getBlocks: { datanode: datanodeID, size: 1 },
  getBlockKeys: {},
  getTransactionId: {},
  getMostRecentCheckpointTxId: {},
  versionRequest: {},
  errorReport: {
    registration: { rpcAddress: '', httpAddress: '', storageInfo: registration.storageInfo },
    errorCode: 0,
    msg: '',
  },
  isUpgradeFinalized: {},
  isRollingUpgrade: {},
};

/** NameNode.monitorHealth, .transitionTo... */
const haService: Rights<typeof protocols.haService.methods> = {
  monitorHealth: {},
  transitionToActive: { reqInfo },
  transitionToStandby: { reqInfo },
  transitionToObserver: { reqInfo },
  getServiceStatus: ANYBODY,
};

/** Members join through a separate port. */
const group: Rights<typeof raftGroupProtocol.methods> = {
  describe: ANYBODY,
  join: { knownVersion: 1, member: { id: 0, name: 'x', role: 1, rpc: '127.0.0.1:1', http: '127.0.0.1:1' } },
  remove: { member: 'x' },
  transfer: { member: '' },
  verify: {},
  repair: {},
  acceptLoss: {},
};

/** HDFS accepts the refreshes from everybody. */
const refreshUserMappings: Rights<typeof protocols.refreshUserMappings.methods> = {
  refreshUserToGroupsMappings: {},
  refreshSuperUserGroupsConfiguration: {},
};

/** Both namenodes and datanodes serve this protocol. */
const reconfiguration: Rights<typeof protocols.reconfiguration.methods> = {
  startReconfiguration: {},
  getReconfigurationStatus: {},
  listReconfigurableProperties: {},
};

/** DataNode.checkSuperuserPrivilege */
const clientDatanode: Rights<typeof protocols.clientDatanode.methods> = {
  getReplicaVisibleLength: ANYBODY,
  refreshNamenodes: {},
  deleteBlockPool: { blockPool: blockPoolId, force: true },
  getBlockLocalPathInfo: ANYBODY,
  shutdownDatanode: { forUpgrade: false },
  evictWriters: {},
  getDatanodeInfo: ANYBODY,
  getVolumeReport: {},
  rfsGetReplicaTrash: {},
  rfsRestoreReplicaTrash: {},
  rfsDescribeReplicas: { blocks: [] },
  rfsSetCodec: { block, codec: 0 },
  rfsShareReplica: { block, source: block },
  triggerBlockReport: { incremental: false },
  getBalancerBandwidth: ANYBODY,
  ...reconfiguration,
  submitDiskBalancerPlan: { planID: '', plan: '{}', planFile: '' },
  cancelDiskBalancerPlan: { planID: '' },
  queryDiskBalancerPlan: {},
  getDiskBalancerSetting: { key: 'DiskBalancerBandwidth' },
};

const interDatanode: Rights<typeof protocols.interDatanode.methods> = {
  initReplicaRecovery: { block: { newGenStamp: 2, block: { ...located, ...lists } } },
  updateReplicaUnderRecovery: { block, recoveryId: 2, newLength: 0 },
};

/** The calls of one protocol that are not open to everybody, with a request for each. */
export interface RestrictedRpcCalls {
  readonly protocol: Protocol<RpcMethodSet>;
  readonly calls: readonly (readonly [method: string, request: unknown])[];
}

function restricted<Methods extends RpcMethodSet>(
  protocol: Protocol<Methods>,
  rights: Rights<Methods>,
): RestrictedRpcCalls {
  const calls = Object.entries(rights).filter(([, right]) => right !== ANYBODY);
  return { protocol: protocol as unknown as Protocol<RpcMethodSet>, calls };
}

export const RESTRICTED_NAMENODE_CALLS: readonly RestrictedRpcCalls[] = [
  restricted(protocols.client, client),
  restricted(protocols.datanode, datanode),
  restricted(protocols.namenode, namenode),
  restricted(protocols.haService, haService),
  restricted(protocols.refreshUserMappings, refreshUserMappings),
  restricted(protocols.refreshAuthorizationPolicy, { refreshServiceAcl: {} }),
  restricted(protocols.refreshCallQueue, { refreshCallQueue: {} }),
  restricted(protocols.genericRefresh, { refresh: { identifier: 'x', args: [] } }),
  restricted(protocols.reconfiguration, reconfiguration),
  restricted(raftGroupProtocol, group),
];

export const RESTRICTED_DATANODE_CALLS: readonly RestrictedRpcCalls[] = [
  restricted(protocols.clientDatanode, clientDatanode),
  restricted(protocols.interDatanode, interDatanode),
];
