import type { Codec } from '@rfs/base/bytes';
import {
  ClientDatanodeProtocolMethods,
  ClientNamenodeProtocolMethods,
  DatanodeProtocolMethods,
  GenericRefreshProtocolMethods,
  GetUserMappingsProtocolMethods,
  HAServiceProtocolMethods,
  InterDatanodeProtocolMethods,
  NamenodeProtocolMethods,
  ProtocolInfoMethods,
  ReconfigurationProtocolMethods,
  RefreshAuthorizationPolicyProtocolMethods,
  RefreshCallQueueProtocolMethods,
  RefreshUserMappingsProtocolMethods,
} from '../messages/index.js';

/** The calls of a protocol, as tools/protogen generates them from a `service` block. */
export type RpcMethodSet = Readonly<
  Record<string, { readonly request: Codec<unknown>; readonly response: Codec<unknown> }>
>;

/** The message type of a codec. */
export type MessageOf<C> = C extends Codec<infer Message> ? Message : never;

/** A protocol with its name and version on the wire. */
export interface Protocol<Methods extends RpcMethodSet> {
  /** RequestHeaderProto.declaringClassProtocolName. */
  readonly name: string;
  /** RequestHeaderProto.clientProtocolVersion, which is 1 for all protocols of HDFS. */
  readonly version: number;
  readonly methods: Methods;
  /**
   * The methods whose requests contain views of the bytes that they were decoded from (rfs_view), and are used after the
   * call.
   */
  readonly keepsBytes?: readonly string[];
  /**
   * The longest request of the methods that need more than {@link DEFAULT_REQUEST_BYTES}, in bytes. It applies only to
   * callers who may use the method.
   */
  readonly largeRequests?: Readonly<Record<string, number>>;
}

/** The longest request of a method, with its headers, unless its protocol declares otherwise. Two of the longest paths fit. */
export const DEFAULT_REQUEST_BYTES = 256 << 10;
/** For a request that only ipc.maximum.data.length limits. Ordinary users must not be able to use its method. */
export const ANY_REQUEST_BYTES = Number.POSITIVE_INFINITY;
/** The most checks in one call of rfsCheckWriter. */
export const MAX_WRITER_CHECKS = 256;
/** For a request with a list of paths, datanodes or blocks, or with extended attributes. */
const LIST_REQUEST_BYTES = 4 << 20;

/** Declares a protocol and its calls. */
function defineProtocol<Methods extends RpcMethodSet>(name: string, methods: Methods, version = 1): Protocol<Methods> {
  return { name, version, methods };
}

/** Hadoop's protocols by short names. The names on the wire are those of the @ProtocolInfo annotations. */
export const protocols = {
  client: {
    ...defineProtocol('org.apache.hadoop.hdfs.protocol.ClientProtocol', ClientNamenodeProtocolMethods),
    largeRequests: {
      addBlock: LIST_REQUEST_BYTES,
      concat: LIST_REQUEST_BYTES,
      getAdditionalDatanode: LIST_REQUEST_BYTES,
      getBatchedListing: LIST_REQUEST_BYTES,
      getXAttrs: LIST_REQUEST_BYTES,
      reportBadBlocks: LIST_REQUEST_BYTES,
      rfsPublish: LIST_REQUEST_BYTES,
      setXAttr: LIST_REQUEST_BYTES,
    },
  },
  datanode: {
    ...defineProtocol('org.apache.hadoop.hdfs.server.protocol.DatanodeProtocol', DatanodeProtocolMethods),
    keepsBytes: ['blockReport'],
    largeRequests: {
      blockReceivedAndDeleted: ANY_REQUEST_BYTES,
      blockReport: ANY_REQUEST_BYTES,
      cacheReport: ANY_REQUEST_BYTES,
      reportBadBlocks: 4 * LIST_REQUEST_BYTES,
      sendHeartbeat: 4 * LIST_REQUEST_BYTES,
    },
  },
  namenode: defineProtocol('org.apache.hadoop.hdfs.server.protocol.NamenodeProtocol', NamenodeProtocolMethods),
  clientDatanode: {
    ...defineProtocol('org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol', ClientDatanodeProtocolMethods),
    largeRequests: { rfsDescribeReplicas: LIST_REQUEST_BYTES },
  },
  interDatanode: defineProtocol(
    'org.apache.hadoop.hdfs.server.protocol.InterDatanodeProtocol',
    InterDatanodeProtocolMethods,
  ),
  haService: defineProtocol('org.apache.hadoop.ha.HAServiceProtocol', HAServiceProtocolMethods),
  protocolInfo: defineProtocol('org.apache.hadoop.ipc.ProtocolMetaInfoPB', ProtocolInfoMethods),
  refreshUserMappings: defineProtocol(
    'org.apache.hadoop.security.RefreshUserMappingsProtocol',
    RefreshUserMappingsProtocolMethods,
  ),
  refreshAuthorizationPolicy: defineProtocol(
    'org.apache.hadoop.security.authorize.RefreshAuthorizationPolicyProtocol',
    RefreshAuthorizationPolicyProtocolMethods,
  ),
  refreshCallQueue: defineProtocol('org.apache.hadoop.ipc.RefreshCallQueueProtocol', RefreshCallQueueProtocolMethods),
  genericRefresh: defineProtocol('org.apache.hadoop.ipc.GenericRefreshProtocol', GenericRefreshProtocolMethods),
  reconfiguration: defineProtocol(
    'org.apache.hadoop.hdfs.protocol.ReconfigurationProtocol',
    ReconfigurationProtocolMethods,
  ),
  getUserMappings: defineProtocol('org.apache.hadoop.tools.GetUserMappingsProtocol', GetUserMappingsProtocolMethods),
} as const;
