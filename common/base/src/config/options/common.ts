import { option, optional } from '../option.js';
import { address, boolean, choice, duration, integer, list, size, text, timeout } from '../types.js';
import { trashOptions } from './namespace/trash.js';
import { dataTransferOptions } from './security/data-transfer.js';
import { keyProviderOptions } from './security/encryption.js';
import { httpsOptions } from './security/http-security.js';
import { kerberosOptions } from './security/kerberos.js';
import { securityOptions } from './security/security.js';
import { tracingOptions } from './tracing.js';

/**
 * Settings that both clients and daemons read. Keys, defaults and units are HDFS's (core-default.xml,
 * hdfs-default.xml).
 */
export const commonOptions = {
  ...httpsOptions,
  ...kerberosOptions,
  ...securityOptions,
  ...keyProviderOptions,
  ...dataTransferOptions,
  ...tracingOptions,
  ...trashOptions,
  defaultFs: option({
    key: 'fs.defaultFS',
    type: text(),
    default: 'file:///',
    help: 'The file system for paths without a scheme: hdfs://host:port or hdfs://nameservice.',
    flag: 'fs',
  }),
  tmpDir: option({
    key: 'hadoop.tmp.dir',
    type: text(),
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Hadoop's own syntax
    default: '/tmp/hadoop-${user.name}',
    help: 'Base directory for the defaults of other directory settings.',
  }),
  nameservices: optional({ key: 'dfs.nameservices', type: list(), help: 'Names of the nameservices.' }),
  internalNameservices: optional({
    key: 'dfs.internal.nameservices',
    type: list(),
    help: 'The nameservice of this cluster, if dfs.nameservices also lists those of other clusters.',
  }),
  nameserviceId: optional({
    key: 'dfs.nameservice.id',
    type: text(),
    help: "The nameservice of this node, if it cannot be derived from the node's address, dfs.internal.nameservices or fs.defaultFS.",
  }),
  namenodeIds: optional({
    key: 'dfs.ha.namenodes',
    type: list(),
    help: 'The names of the namenodes; the name of the nameservice is appended to the key.',
  }),
  namenodeRpcAddress: optional({
    key: 'dfs.namenode.rpc-address',
    type: address(8020),
    help: 'Address of the namenode for clients and datanodes. By default the address in fs.defaultFS.',
    scoped: true,
  }),
  namenodeHttpAddress: option({
    key: 'dfs.namenode.http-address',
    type: address(9870),
    default: '0.0.0.0:9870',
    help: 'Address of the namenode for WebHDFS, metrics and JMX beans.',
    scoped: true,
  }),
  blockSizeBytes: option({
    key: 'dfs.blocksize',
    type: size(1),
    default: '134217728',
    help: 'Block size of new files.',
  }),
  bytesPerChecksum: option({
    key: 'dfs.bytes-per-checksum',
    type: integer(1, 16 * 1024 * 1024),
    default: '512',
    help: 'Number of bytes per checksum. The block size must be a multiple of this value.',
  }),
  checksumType: option({
    key: 'dfs.checksum.type',
    type: choice('CRC32C', 'CRC32', 'NULL'),
    default: 'CRC32C',
    help: 'Checksum algorithm of new files.',
  }),
  replication: option({
    key: 'dfs.replication',
    type: integer(1, 32_767),
    default: '3',
    help: 'Default replication factor of new files.',
  }),
  writePacketBytes: option({
    key: 'dfs.client-write-packet-size',
    type: integer(1024, 16 * 1024 * 1024),
    default: '65536',
    help: 'Size of the packets that a writer sends to datanodes. Their data is rounded up to a multiple of 16 chunks.',
  }),
  fileBufferBytes: option({
    key: 'io.file.buffer.size',
    type: integer(512),
    default: '4096',
    help: 'Buffer size that clients receive as part of the server defaults.',
  }),
  umask: option({
    key: 'fs.permissions.umask-mode',
    type: text(),
    default: '022',
    help: 'The umask of new files and directories, octal or symbolic.',
  }),
  rpcPingIntervalMs: option({
    key: 'ipc.ping.interval',
    type: timeout('ms'),
    default: '60000',
    help: 'Interval at which a client pings the server while it waits for a response.',
  }),
  rpcTimeoutMs: option({
    key: 'ipc.client.rpc-timeout.ms',
    type: duration('ms'),
    default: '120000',
    help: 'Timeout of an RPC call; 0 waits as long as pings succeed.',
  }),
  rpcSilenceMs: option({
    key: 'rfs.ipc.probe.timeout',
    type: duration('ms', 1),
    default: '2s',
    help:
      'A client or datanode disconnects from a namenode that has been silent for twice this time. A client fails ' +
      'over sooner if another namenode reports that it is the leader.',
  }),
  rpcConnectTimeoutMs: option({
    key: 'ipc.client.connect.timeout',
    type: timeout('ms'),
    default: '20000',
    help: 'Timeout for establishing a connection.',
  }),
  rpcConnectRetries: option({
    key: 'ipc.client.connect.max.retries',
    type: integer(0),
    default: '10',
    help: 'Number of connection attempts to a server that refuses the connection.',
  }),
  rpcConnectRetryMs: option({
    key: 'ipc.client.connect.retry.interval',
    type: duration('ms'),
    default: '1000',
    help: 'Delay between connection attempts.',
  }),
  rpcMaximumIdleMs: option({
    key: 'ipc.client.connection.maxidletime',
    type: duration('ms'),
    default: '10000',
    help: 'A server with many connections closes those that have been idle for twice this time.',
  }),
  rpcMaximumRequestBytes: option({
    key: 'ipc.maximum.data.length',
    type: size(64 * 1024, 2 ** 31 - 1),
    default: '134217728',
    help: 'Maximum size of an RPC request. The server closes a connection that sends a larger one.',
  }),
  rpcMaximumResponseBytes: option({
    key: 'ipc.maximum.response.length',
    type: size(64 * 1024, 2 ** 31 - 1),
    default: '134217728',
    help: 'Maximum size of an RPC response that a client accepts.',
  }),
  rpcMaximumConnections: option({
    key: 'ipc.server.max.connections',
    type: integer(0),
    default: '0',
    help: 'Maximum number of authenticated connections to a server; 0 means 20,000.',
  }),
  rpcListenBacklog: option({
    key: 'ipc.server.listen.queue.size',
    type: integer(1),
    default: '4096',
    help: 'Length of the listen queue of an RPC port, up to net.core.somaxconn. (In HDFS the default is 256.)',
  }),
  rpcNoDelay: option({
    key: 'ipc.server.tcpnodelay',
    type: boolean(),
    default: 'true',
    help: "Whether to set TCP_NODELAY, which disables Nagle's algorithm.",
  }),
  rpcCallsPerConnection: option({
    key: 'rfs.rpc.connection.calls.max',
    type: integer(1),
    default: '4096',
    help: 'Maximum number of outstanding calls per connection. At this limit, the server stops reading from the connection.',
  }),
  dataPacketMaximumBytes: option({
    key: 'dfs.data.transfer.max.packet.size',
    type: integer(65_536, 128 * 1024 * 1024),
    default: '16777216',
    help: 'Maximum packet size of the data transfer protocol.',
  }),
  useDatanodeHostname: option({
    key: 'dfs.client.use.datanode.hostname',
    type: boolean(),
    default: 'false',
    help: 'Whether clients connect to datanodes by host name instead of IP address.',
  }),
  socketTimeoutMs: option({
    key: 'dfs.client.socket-timeout',
    type: timeout('ms'),
    default: '60000',
    help: 'Read timeout for connections to datanodes.',
  }),
  logLevel: option({
    key: 'rfs.log.level',
    type: choice('trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'),
    default: 'info',
    help: 'Minimum level of the messages that are logged.',
    flag: 'log-level',
    variable: 'RFS_LOG_LEVEL',
  }),
  logFile: optional({
    key: 'rfs.log.file',
    type: text(),
    help: 'Path of the log file, which is written as JSON lines. If unset, the log goes to standard error.',
    flag: 'log-file',
    variable: 'RFS_LOG_FILE',
  }),
  closeTimeoutMs: option({
    key: 'rfs.close.timeout',
    type: duration('ms', 1),
    default: '10s',
    help: "Timeout for a graceful shutdown, after which the daemon's process exits.",
  }),
};
