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
  /** A longer request closes the connection before it is decoded. Without it, only the limit for frames applies. */
  readonly maxRequestBytes?: number;
}

/** Declares a protocol and its calls. */
function defineProtocol<Methods extends RpcMethodSet>(name: string, methods: Methods, version = 1): Protocol<Methods> {
  return { name, version, methods };
}

/** Hadoop's protocols by short names. The names on the wire are those of the @ProtocolInfo annotations. */
export const protocols = {
  client: {
    ...defineProtocol('org.apache.hadoop.hdfs.protocol.ClientProtocol', ClientNamenodeProtocolMethods),
    // The limit for frames is made for block reports. Decoding such a request would stop a namenode for seconds.
    maxRequestBytes: 4 << 20,
  },
  datanode: {
    ...defineProtocol('org.apache.hadoop.hdfs.server.protocol.DatanodeProtocol', DatanodeProtocolMethods),
    keepsBytes: ['blockReport'],
  },
  namenode: defineProtocol('org.apache.hadoop.hdfs.server.protocol.NamenodeProtocol', NamenodeProtocolMethods),
  clientDatanode: defineProtocol(
    'org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol',
    ClientDatanodeProtocolMethods,
  ),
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
