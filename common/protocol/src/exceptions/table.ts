/**
 * What a client does by itself when it gets the exception:
 * - `failover`: it tries the next namenode (RetryPolicies.FailoverOnNetworkExceptionRetry)
 * - `active`: an observer refused, so it tries the active namenode (ObserverReadProxyProvider)
 * - `again`: it repeats the same call on the same server after a pause, with the same call id
 * - `caller`: the calling code has its own retry loop for it (DFSOutputStream, DFSInputStream, the lease code)
 * - `never`: it does not retry; the exception is the final result
 */
export type ClientRetryAction = 'failover' | 'active' | 'again' | 'caller' | 'never';

export interface ExceptionSpec {
  /** The text in RpcResponseHeaderProto.exceptionClassName. Clients compare it exactly. */
  readonly javaClass: string;
  /**
   * The HTTP status of WebHDFS. It depends on Java's class hierarchy
   * (org.apache.hadoop.hdfs.web.resources.ExceptionHandler).
   */
  readonly httpStatus: 400 | 401 | 403 | 404 | 500;
  readonly retry: ClientRetryAction;
}

/** An IOException, like most exceptions. WebHDFS responds with status 403. */
function io(javaClass: string, retry: ClientRetryAction = 'never'): ExceptionSpec {
  return { javaClass, httpStatus: 403, retry };
}

/** A RuntimeException about bad arguments or unsupported operations. WebHDFS responds with status 400. */
function argument(javaClass: string): ExceptionSpec {
  return { javaClass, httpStatus: 400, retry: 'never' };
}

/** Any other RuntimeException. WebHDFS responds with status 500. */
function runtime(javaClass: string): ExceptionSpec {
  return { javaClass, httpStatus: 500, retry: 'never' };
}

/** Every exception that rfs sends or understands. The code is the simple name of the Java class. */
export const exceptionTable = {
  // Java's own
  ConnectException: io('java.net.ConnectException', 'failover'),
  EOFException: io('java.io.EOFException', 'failover'),
  FileNotFoundException: { javaClass: 'java.io.FileNotFoundException', httpStatus: 404, retry: 'never' },
  IOException: io('java.io.IOException'),
  IllegalArgumentException: argument('java.lang.IllegalArgumentException'),
  IllegalStateException: runtime('java.lang.IllegalStateException'),
  InterruptedIOException: io('java.io.InterruptedIOException'),
  NullPointerException: runtime('java.lang.NullPointerException'),
  SaslException: io('javax.security.sasl.SaslException'),
  SecurityException: { javaClass: 'java.lang.SecurityException', httpStatus: 403, retry: 'never' },
  SocketTimeoutException: io('java.net.SocketTimeoutException', 'failover'),
  UnknownHostException: io('java.net.UnknownHostException', 'failover'),
  UnsupportedOperationException: argument('java.lang.UnsupportedOperationException'),

  // org.apache.hadoop.ipc
  IpcException: io('org.apache.hadoop.ipc.IpcException'),
  ObserverRetryOnActiveException: io('org.apache.hadoop.ipc.ObserverRetryOnActiveException', 'active'),
  RemoteException: io('org.apache.hadoop.ipc.RemoteException'),
  RetriableException: io('org.apache.hadoop.ipc.RetriableException', 'again'),
  RpcException: io('org.apache.hadoop.ipc.RpcException'),
  RpcNoSuchMethodException: io('org.apache.hadoop.ipc.RpcNoSuchMethodException'),
  RpcNoSuchProtocolException: io('org.apache.hadoop.ipc.RpcNoSuchProtocolException'),
  RpcServerException: io('org.apache.hadoop.ipc.RpcServerException'),
  StandbyException: io('org.apache.hadoop.ipc.StandbyException', 'failover'),
  VersionMismatch: io('org.apache.hadoop.ipc.RPC$VersionMismatch'),

  // org.apache.hadoop.fs, .ha, .security
  AccessControlException: io('org.apache.hadoop.security.AccessControlException'),
  AuthenticationException: {
    javaClass: 'org.apache.hadoop.security.authentication.client.AuthenticationException',
    httpStatus: 401,
    retry: 'never',
  },
  AuthorizationException: io('org.apache.hadoop.security.authorize.AuthorizationException'),
  ChecksumException: io('org.apache.hadoop.fs.ChecksumException', 'caller'),
  DirectoryListingStartAfterNotFoundException: io('org.apache.hadoop.fs.DirectoryListingStartAfterNotFoundException'),
  FileAlreadyExistsException: io('org.apache.hadoop.fs.FileAlreadyExistsException'),
  HadoopIllegalArgumentException: argument('org.apache.hadoop.HadoopIllegalArgumentException'),
  HealthCheckFailedException: io('org.apache.hadoop.ha.HealthCheckFailedException'),
  InvalidPathException: argument('org.apache.hadoop.fs.InvalidPathException'),
  InvalidPathHandleException: io('org.apache.hadoop.fs.InvalidPathHandleException'),
  InvalidRequestException: io('org.apache.hadoop.fs.InvalidRequestException'),
  InvalidToken: io('org.apache.hadoop.security.token.SecretManager$InvalidToken'),
  ParentNotDirectoryException: io('org.apache.hadoop.fs.ParentNotDirectoryException'),
  PathIsNotDirectoryException: io('org.apache.hadoop.fs.PathIsNotDirectoryException'),
  PathIsNotEmptyDirectoryException: io('org.apache.hadoop.fs.PathIsNotEmptyDirectoryException'),
  ServiceFailedException: io('org.apache.hadoop.ha.ServiceFailedException'),
  UnresolvedLinkException: io('org.apache.hadoop.fs.UnresolvedLinkException', 'caller'),

  // org.apache.hadoop.hdfs, .hdfs.protocol
  AclException: io('org.apache.hadoop.hdfs.protocol.AclException'),
  AlreadyBeingCreatedException: io('org.apache.hadoop.hdfs.protocol.AlreadyBeingCreatedException', 'caller'),
  BlockMissingException: io('org.apache.hadoop.hdfs.BlockMissingException', 'caller'),
  DSQuotaExceededException: io('org.apache.hadoop.hdfs.protocol.DSQuotaExceededException'),
  InvalidEncryptionKeyException: io('org.apache.hadoop.hdfs.protocol.datatransfer.InvalidEncryptionKeyException'),
  MaxDirectoryItemsExceededException: io(
    'org.apache.hadoop.hdfs.protocol.FSLimitException$MaxDirectoryItemsExceededException',
  ),
  MissingEventsException: runtime('org.apache.hadoop.hdfs.inotify.MissingEventsException'),
  NSQuotaExceededException: io('org.apache.hadoop.hdfs.protocol.NSQuotaExceededException'),
  NoECPolicySetException: io('org.apache.hadoop.hdfs.protocol.NoECPolicySetException'),
  PathComponentTooLongException: io('org.apache.hadoop.hdfs.protocol.FSLimitException$PathComponentTooLongException'),
  QuotaByStorageTypeExceededException: io('org.apache.hadoop.hdfs.protocol.QuotaByStorageTypeExceededException'),
  QuotaExceededException: io('org.apache.hadoop.hdfs.protocol.QuotaExceededException'),
  RecoveryInProgressException: io('org.apache.hadoop.hdfs.protocol.RecoveryInProgressException', 'caller'),
  RollingUpgradeException: io('org.apache.hadoop.hdfs.protocol.RollingUpgradeException'),
  SnapshotAccessControlException: io('org.apache.hadoop.hdfs.protocol.SnapshotAccessControlException'),
  SnapshotException: io('org.apache.hadoop.hdfs.protocol.SnapshotException'),
  RetryStartFileException: io('org.apache.hadoop.hdfs.server.namenode.RetryStartFileException', 'caller'),
  UnknownCryptoProtocolVersionException: io('org.apache.hadoop.hdfs.UnknownCryptoProtocolVersionException'),
  UnregisteredNodeException: io('org.apache.hadoop.hdfs.protocol.UnregisteredNodeException'),
  UnresolvedPathException: io('org.apache.hadoop.hdfs.protocol.UnresolvedPathException', 'caller'),
  XAttrNotFoundException: io('org.apache.hadoop.hdfs.protocol.XAttrNotFoundException'),

  // org.apache.hadoop.hdfs.server
  DiskBalancerException: io('org.apache.hadoop.hdfs.server.datanode.DiskBalancerException'),
  DisallowedDatanodeException: io('org.apache.hadoop.hdfs.server.protocol.DisallowedDatanodeException'),
  IllegalReservedPathException: io('org.apache.hadoop.hdfs.server.namenode.IllegalReservedPathException'),
  InconsistentFSStateException: io('org.apache.hadoop.hdfs.server.common.InconsistentFSStateException'),
  IncorrectVersionException: io('org.apache.hadoop.hdfs.server.common.IncorrectVersionException'),
  InvalidBlockReportLeaseException: io('org.apache.hadoop.hdfs.server.protocol.InvalidBlockReportLeaseException'),
  LeaseExpiredException: io('org.apache.hadoop.hdfs.server.namenode.LeaseExpiredException'),
  NotReplicatedYetException: io('org.apache.hadoop.hdfs.server.namenode.NotReplicatedYetException', 'caller'),
  ReplicaAlreadyExistsException: io('org.apache.hadoop.hdfs.server.datanode.ReplicaAlreadyExistsException'),
  ReplicaNotFoundException: io('org.apache.hadoop.hdfs.server.datanode.ReplicaNotFoundException', 'caller'),
  SafeModeException: io('org.apache.hadoop.hdfs.server.namenode.SafeModeException'),
  UnexpectedReplicaStateException: io('org.apache.hadoop.hdfs.server.datanode.UnexpectedReplicaStateException'),
  UnsupportedActionException: io('org.apache.hadoop.hdfs.server.namenode.UnsupportedActionException'),

  // Only between the namenodes of rfs
  DuplicateCallException: io('rfs.namenode.DuplicateCallException'),
} as const satisfies Record<string, ExceptionSpec>;

/** The name of a row of the table. All of rfs uses these names in `Failure.code`. */
export type ExceptionCode = keyof typeof exceptionTable;
