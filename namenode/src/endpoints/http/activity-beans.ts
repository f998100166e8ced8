import { javaDouble } from '@rfs/base/java-text';
import { compactJson, type JmxObject, unknownJmxAttributes } from '@rfs/base/jmx';
import { protocols } from '@rfs/protocol/rpc';
import type { NamenodeStatusSnapshot, RpcMethodActivity } from './namenode-view.js';

type ClientMethod = keyof typeof protocols.client.methods;

/** Maps each attribute of NameNodeActivity to the client methods whose successful calls it counts (NameNodeMetrics). */
const OPERATIONS = {
  AddBlockOps: ['addBlock'],
  AllowSnapshotOps: ['allowSnapshot'],
  CreateFileOps: ['create'],
  CreateSnapshotOps: ['createSnapshot'],
  CreateSymlinkOps: ['createSymlink'],
  DeleteFileOps: ['delete'],
  DeleteSnapshotOps: ['deleteSnapshot'],
  DisallowSnapshotOps: ['disallowSnapshot'],
  FileInfoOps: [
    'getFileInfo',
    'getFileLinkInfo',
    'getLocatedFileInfo',
    'isFileClosed',
    'rfsGetEntry',
    'rfsIsInMirrorTarget',
  ],
  FilesAppended: ['append'],
  FilesRenamed: ['rename', 'rename2'],
  FilesTruncated: ['truncate'],
  GetAdditionalDatanodeOps: ['getAdditionalDatanode'],
  GetBlockLocations: ['getBlockLocations'],
  GetLinkTargetOps: ['getLinkTarget'],
  GetListingOps: ['getListing', 'getBatchedListing', 'rfsListEntries'],
  ListSnapshotOps: ['getSnapshotListing'],
  ListSnapshottableDirOps: ['getSnapshottableDirListing'],
  RenameSnapshotOps: ['renameSnapshot'],
  SnapshotDiffReportOps: ['getSnapshotDiffReport', 'getSnapshotDiffReportListing'],
} as const satisfies Record<string, readonly ClientMethod[]>;

/** The bean NameNodeActivity: counts of client operations and of journal writes. */
export function nameNodeActivityBean({ hostName, rpc, journal }: NamenodeStatusSnapshot): JmxObject {
  const done = (names: readonly ClientMethod[]): number =>
    rpc.methods
      .filter(({ protocol, name }) => protocol === protocols.client.name && names.includes(name as ClientMethod))
      .reduce((sum, { calls, failures }) => sum + calls - failures, 0);
  const operations = Object.entries(OPERATIONS).map(([attribute, names]) => [attribute, done(names)] as const);
  const incremental = rpc.methods.find(({ name }) => name === 'blockReceivedAndDeleted');
  const reports = rpc.methods.find(({ name }) => name === 'blockReport');
  return {
    'tag.ProcessName': 'NameNode',
    'tag.SessionId': null,
    'tag.Context': 'dfs',
    'tag.Hostname': hostName,
    ...Object.fromEntries(operations),
    FilesCreated: done(['create', 'mkdirs']),
    BlockReceivedAndDeletedOps: incremental?.calls ?? 0,
    StorageBlockReportNumOps: reports?.calls ?? 0,
    StorageBlockReportAvgTime: javaDouble(reports?.averageMs ?? 0),
    SyncsNumOps: journal.syncs,
    SyncsAvgTime: javaDouble(journal.averageSyncMs),
    TransactionsNumOps: journal.entries,
    TransactionsBatchedInSync: journal.entries - journal.syncs,
    TotalFileOps: operations.reduce((sum, [, count]) => sum + count, 0),
    ...unknownJmxAttributes(`FilesDeleted FilesInGetListingOps TransactionsAvgTime SafeModeTime FsImageLoadTime
      GetEditNumOps GetEditAvgTime GetImageNumOps GetImageAvgTime PutImageNumOps PutImageAvgTime
      StorageBlockReportOps BlockReportNumOps BlockReportAvgTime`),
  };
}

/**
 * The JMX bean RpcActivityForPort. RpcProcessingTime is the total response time of a call minus its time in the call
 * queue.
 */
export function rpcActivityBean({ hostName, rpc }: NamenodeStatusSnapshot): JmxObject {
  const { queue } = rpc;
  return {
    'tag.port': String(rpc.port),
    'tag.NumOpenConnectionsPerUser': compactJson(rpc.connectionsByUser),
    'tag.serverName': 'ClientNamenodeProtocol',
    'tag.Context': 'rpc',
    'tag.Hostname': hostName,
    RpcAuthenticationFailures: rpc.authenticationFailures,
    RpcAuthorizationFailures: rpc.authorizationFailures,
    ReceivedBytes: rpc.receivedBytes,
    RpcCallSuccesses: rpc.methods.reduce((sum, { calls, failures }) => sum + calls - failures, 0),
    RpcProcessingTimeNumOps: rpc.calls,
    RpcProcessingTimeAvgTime: javaDouble(Math.max(0, rpc.averageMs - queue.averageMs)),
    RpcQueueTimeNumOps: rpc.calls,
    RpcQueueTimeAvgTime: javaDouble(queue.averageMs),
    RpcResponseTimeNumOps: rpc.calls,
    RpcResponseTimeAvgTime: javaDouble(rpc.averageMs),
    SentBytes: rpc.sentBytes,
    NumInProcessHandler: Math.max(0, rpc.callsInFlight - queue.length),
    TotalRequests: rpc.calls + rpc.callsInFlight,
    NumOpenConnections: rpc.connections,
    NumDroppedConnections: rpc.connectionsRefused,
    CallQueueLength: queue.length,
    RpcClientBackoff: queue.refused,
  };
}

/** The bean RpcDetailedActivityForPort: the calls of each method of HDFS's protocols. */
export function rpcDetailedActivityBean({ hostName, rpc }: NamenodeStatusSnapshot): JmxObject {
  const numbers = ({ name, calls, averageMs }: RpcMethodActivity): JmxObject => {
    const attribute = `${name.charAt(0).toUpperCase()}${name.slice(1)}`;
    return { [`${attribute}NumOps`]: calls, [`${attribute}AvgTime`]: javaDouble(averageMs) };
  };
  const methods = rpc.methods.filter(({ protocol }) => protocol.startsWith('org.apache.'));
  return {
    'tag.port': String(rpc.port),
    'tag.Context': 'rpcdetailed',
    'tag.Hostname': hostName,
    ...Object.fromEntries(methods.flatMap((method) => Object.entries(numbers(method)))),
  };
}
