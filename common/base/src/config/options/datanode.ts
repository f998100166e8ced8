import type { ConfigRule } from '../config.js';
import { protectionRules } from '../hadoop/protection.js';
import { option, optional } from '../option.js';
import {
  address,
  boolean,
  choice,
  decimal,
  directories,
  duration,
  integer,
  permissions,
  size,
  text,
} from '../types.js';
import { commonOptions } from './common.js';
import { flightOptions } from './flight.js';
import { distinctDirectories } from './rules.js';
import { dataPortOptions, dataPortRules } from './security/data-transfer.js';
import { halfSecureRules } from './security/half-secure.js';
import { httpSecurityOptions, httpSecurityRules } from './security/http-security.js';
import { ldapIsComplete } from './security/ldap.js';
import { portProtectionOptions } from './security/port-protection.js';
import { userOptions } from './security/users.js';
import { webOptions } from './web.js';

/** Settings of the datanode. */
export const datanodeOptions = {
  ...commonOptions,
  ...dataPortOptions,
  ...portProtectionOptions,
  ...userOptions,
  ...webOptions,
  ...httpSecurityOptions,
  ...flightOptions,
  dataDirs: option({
    key: 'dfs.datanode.data.dir',
    type: directories(),
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Hadoop's own syntax
    default: 'file://${hadoop.tmp.dir}/dfs/data',
    help: 'Directories for blocks, one for each disk.',
    flag: 'data-dir',
    reconfigurable: true,
  }),
  interDatanodeAccess: option({
    key: 'security.inter.datanode.protocol.acl',
    type: text(),
    default: '',
    help:
      'Users and groups, besides superusers, that can start a block recovery on this datanode: comma-separated ' +
      'users, a space, then comma-separated groups; * allows everyone.',
  }),
  dataDirPermissions: option({
    key: 'dfs.datanode.data.dir.perm',
    type: permissions(),
    default: '700',
    help: 'Permissions of the directories in dfs.datanode.data.dir.',
  }),
  dataAddress: option({
    key: 'dfs.datanode.address',
    type: address(9866),
    default: '0.0.0.0:9866',
    help: 'Address of the data transfer protocol.',
    flag: 'address',
  }),
  maxLockedBytes: option({
    key: 'dfs.datanode.max.locked.memory',
    type: size(0),
    default: '0',
    help: 'Memory for cached replicas. It must not exceed "ulimit -l". 0 disables caching on this datanode.',
  }),
  cacheRevocationMs: option({
    key: 'dfs.datanode.cache.revocation.timeout.ms',
    type: duration('ms', 0),
    default: '900000',
    help: 'How long an uncached replica stays locked for a client that reads it without checksums.',
  }),
  cacheRevocationPollMs: option({
    key: 'dfs.datanode.cache.revocation.polling.ms',
    type: duration('ms', 1),
    default: '500',
    help: 'Interval between checks for whether clients have released an uncached replica.',
  }),
  domainSocketPath: option({
    key: 'dfs.domain.socket.path',
    type: text(),
    default: '',
    help: 'A UNIX domain socket for short-circuit reads by clients on this machine. _PORT stands for the data port.',
  }),
  shortCircuitReads: option({
    key: 'dfs.client.read.shortcircuit',
    type: boolean(),
    default: 'false',
    help:
      'Whether local clients read replica files directly (short-circuit reads). The datanode opens the domain ' +
      'socket if this or dfs.client.domain.socket.data.traffic is true.',
  }),
  domainSocketTraffic: option({
    key: 'dfs.client.domain.socket.data.traffic',
    type: boolean(),
    default: 'false',
    help: 'Whether local clients read blocks through the domain socket.',
  }),
  httpAddress: option({
    key: 'dfs.datanode.http.address',
    type: address(9864),
    default: '0.0.0.0:9864',
    help: 'Address for WebHDFS, metrics and JMX beans.',
    flag: 'http-address',
  }),
  httpsAddress: option({
    key: 'dfs.datanode.https.address',
    type: address(9865),
    default: '0.0.0.0:9865',
    help: 'HTTPS address for WebHDFS, metrics and JMX beans.',
  }),
  ipcAddress: option({
    key: 'dfs.datanode.ipc.address',
    type: address(9867),
    default: '0.0.0.0:9867',
    help: 'RPC address for clients and other datanodes.',
    flag: 'ipc-address',
  }),
  hostname: optional({
    key: 'dfs.datanode.hostname',
    type: text(),
    help: "Host name that the datanode advertises; by default the machine's host name.",
    flag: 'hostname',
  }),
  useHostname: option({
    key: 'dfs.datanode.use.datanode.hostname',
    type: boolean(),
    default: 'false',
    help: 'Whether the datanode connects to other datanodes by host name instead of IP address.',
  }),
  workers: optional({
    key: 'rfs.datanode.workers',
    variable: 'RFS_DATANODE_WORKERS',
    type: integer(1, 256),
    help:
      'Number of worker threads that send, receive, verify and compress data. The default is four per data ' +
      'directory, limited to the number of cores minus one, and to 32.',
  }),
  maximumTransfers: option({
    key: 'dfs.datanode.max.transfer.threads',
    type: integer(1),
    default: '4096',
    help: 'Maximum number of concurrent data transfer connections. Above the limit, a connection of the user with the most connections is closed.',
    reconfigurable: true,
  }),
  reservedBytes: option({
    key: 'dfs.datanode.du.reserved',
    type: size(0),
    default: '0',
    help: 'Space on each volume that the datanode leaves free for other programs.',
  }),
  reservedPercent: option({
    key: 'dfs.datanode.du.reserved.pct',
    type: decimal(0, 100),
    default: '0',
    help: 'Percentage of each volume that the datanode leaves free. If dfs.datanode.du.reserved is larger, it applies instead.',
  }),
  failedVolumesTolerated: option({
    key: 'dfs.datanode.failed.volumes.tolerated',
    type: integer(-1),
    default: '0',
    help: 'Number of volumes that can fail before the datanode stops; -1 means all but one.',
  }),
  diskTimeoutMs: option({
    key: 'dfs.datanode.disk.check.timeout',
    type: duration('ms', 1),
    default: '10m',
    help:
      'Time after which an unresponsive disk is marked as failed. Readers and writers switch to other datanodes ' +
      'much earlier.',
  }),
  trashIntervalMs: option({
    key: 'rfs.datanode.trash.interval',
    type: duration('ms', 0),
    default: '1d',
    help:
      'How long a datanode keeps replicas of blocks that are unknown to the namenode, unless space runs out. `rfs ' +
      'dfsadmin -replicaTrash restore` restores them.',
  }),
  volumeChoice: option({
    key: 'dfs.datanode.fsdataset.volume.choosing.policy',
    type: choice(
      'org.apache.hadoop.hdfs.server.datanode.fsdataset.RoundRobinVolumeChoosingPolicy',
      'org.apache.hadoop.hdfs.server.datanode.fsdataset.AvailableSpaceVolumeChoosingPolicy',
    ),
    default: 'org.apache.hadoop.hdfs.server.datanode.fsdataset.RoundRobinVolumeChoosingPolicy',
    help: 'Policy for choosing the volume of a new replica: round-robin, or weighted by available space.',
  }),
  diskBalancer: option({
    key: 'dfs.disk.balancer.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether the datanode moves replicas to a volume that is much emptier than others of its storage type, such as a new disk.',
    reconfigurable: true,
  }),
  diskBalancerThreshold: option({
    key: 'dfs.disk.balancer.plan.threshold.percent',
    type: decimal(0, 100),
    default: '10',
    help: 'A volume receives replicas while its utilization is more than this many percentage points below the mean.',
  }),
  diskBalancerMegabytes: option({
    key: 'dfs.disk.balancer.max.disk.throughputInMBperSec',
    type: integer(1),
    default: '10',
    help: 'Bandwidth limit for moving replicas between volumes, in MB/s.',
  }),
  rewriteBandwidth: option({
    key: 'rfs.datanode.rewrite.bandwidthPerSec',
    type: size(1),
    default: '16m',
    help: 'Maximum rate at which a datanode compresses, decompresses or deduplicates replicas, in bytes per second.',
  }),
  volumesBalancedWithin: option({
    key: 'dfs.datanode.available-space-volume-choosing-policy.balanced-space-threshold',
    type: size(0),
    default: '10737418240',
    help:
      'For AvailableSpaceVolumeChoosingPolicy: volumes are used round-robin while their free space differs by less ' +
      'than this.',
  }),
  emptierVolumePreference: option({
    key: 'dfs.datanode.available-space-volume-choosing-policy.balanced-space-preference-fraction',
    type: decimal(0, 1),
    default: '0.75',
    help: 'For AvailableSpaceVolumeChoosingPolicy: the fraction of new replicas that goes to the volumes with more free space.',
  }),
  heartbeatIntervalMs: option({
    key: 'dfs.heartbeat.interval',
    type: duration('s', 1),
    default: '3',
    help: 'Interval between heartbeats.',
  }),
  fullReportIntervalMs: option({
    key: 'dfs.blockreport.intervalMsec',
    type: duration('ms', 1),
    default: '21600000',
    help: 'Interval between full block reports.',
    reconfigurable: true,
  }),
  fullReportDelayMs: option({
    key: 'dfs.blockreport.initialDelay',
    type: duration('s'),
    default: '0',
    help: 'Maximum random delay before the first full block report.',
    reconfigurable: true,
  }),
  reportSplitThreshold: option({
    key: 'dfs.blockreport.split.threshold',
    type: integer(0),
    default: '1000000',
    help: 'A datanode with more blocks than this reports each storage in a separate message.',
    reconfigurable: true,
  }),
  incrementalReportIntervalMs: option({
    key: 'dfs.blockreport.incremental.intervalMsec',
    type: duration('ms'),
    default: '0',
    help: 'How long changes are batched into one incremental block report; 0 sends them immediately. They wait for at most one heartbeat interval.',
  }),
  balanceBandwidth: option({
    key: 'dfs.datanode.balance.bandwidthPerSec',
    type: size(0),
    default: '100m',
    help: 'Bandwidth limit for balancing, in bytes per second.',
  }),
  readBandwidth: option({
    key: 'dfs.datanode.data.read.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Total bandwidth limit for reads, in bytes per second, shared equally among clients. 0 means no limit.',
    reconfigurable: true,
  }),
  writeBandwidth: option({
    key: 'dfs.datanode.data.write.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Total bandwidth limit for writes, in bytes per second, shared equally among clients. 0 means no limit.',
    reconfigurable: true,
  }),
  transferBandwidth: option({
    key: 'dfs.datanode.data.transfer.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Bandwidth limit for everything that a datanode sends for re-replication, reconstruction, decommissioning and balancing, in bytes per second. 0 means no limit.',
    reconfigurable: true,
  }),
  concurrentMoves: option({
    key: 'dfs.datanode.balance.max.concurrent.moves',
    type: integer(1),
    default: '100',
    help: 'Maximum number of concurrent replica moves for the balancer.',
    reconfigurable: true,
  }),
  reconstructions: option({
    key: 'dfs.datanode.ec.reconstruction.threads',
    type: integer(1),
    default: '8',
    help: 'Maximum number of concurrent block group reconstructions. Each needs memory for about three stripes.',
  }),
  reconstructionXmitsWeight: option({
    key: 'dfs.datanode.ec.reconstruction.xmits.weight',
    type: decimal(0),
    default: '0.5',
    help: 'For dfs.namenode.replication.max-streams, a reconstruction counts as this many copies for each internal block that it reads.',
  }),
  reconstructionReadBandwidth: option({
    key: 'dfs.datanode.ec.reconstruct.read.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Total read bandwidth limit for reconstructions and parity checks, in bytes per second; 0 means no limit.',
  }),
  reconstructionWriteBandwidth: option({
    key: 'dfs.datanode.ec.reconstruct.write.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Total write bandwidth limit for reconstructions, in bytes per second; 0 means no limit.',
  }),
  stripedReadTimeoutMs: option({
    key: 'dfs.datanode.ec.reconstruction.stripedread.timeout.millis',
    type: duration('ms'),
    default: '5000',
    help: 'Timeout for reading a cell or its checksum from an internal block. After it, the datanode reads other internal blocks.',
  }),
  blockPinning: option({
    key: 'dfs.datanode.block-pinning.enabled',
    type: boolean(),
    default: 'false',
    help: 'Whether replicas on favored nodes are pinned, so that the balancer does not move them.',
  }),
  scanPeriodMs: option({
    key: 'dfs.datanode.scan.period.hours',
    type: duration('h', Number.NEGATIVE_INFINITY),
    default: '504',
    help: 'Period in which the block scanner verifies each replica once. 0 means three weeks; a negative value disables the scanner.',
  }),
  scanBytesPerSecond: option({
    key: 'dfs.block.scanner.volume.bytes.per.second',
    type: size(0),
    default: '1048576',
    help: 'Bandwidth limit of the block scanner per volume, in bytes per second; 0 disables the scanner.',
  }),
  scanCursorSaveMs: option({
    key: 'dfs.block.scanner.cursor.save.interval.ms',
    type: duration('ms'),
    default: '600000',
    help: 'Interval at which the block scanner saves its position.',
  }),
  directoryScanIntervalMs: option({
    key: 'dfs.datanode.directoryscan.interval',
    type: duration('s', Number.NEGATIVE_INFINITY),
    default: '21600',
    help:
      'Interval between directory scans, which reconcile the files on disk with the replica map. A value below 1 ' +
      'disables them.',
  }),
  syncOnClose: option({
    key: 'dfs.datanode.synconclose',
    type: boolean(),
    default: 'false',
    help: 'Whether each replica is synced to disk when it is finalized.',
  }),
  syncBehindWrites: optional({
    key: 'dfs.datanode.sync.behind.writes',
    type: boolean(),
    help:
      'Whether data is written to disk soon after it arrives. By default it is while clients read or sync that disk, ' +
      'and otherwise once a replica has 256 MiB of dirty pages.',
  }),
  dropBehindWrites: option({
    key: 'dfs.datanode.drop.cache.behind.writes',
    type: boolean(),
    default: 'false',
    help: 'Whether written data is evicted from the page cache once it is on disk. A client may override this.',
  }),
  dropBehindReads: option({
    key: 'dfs.datanode.drop.cache.behind.reads',
    type: boolean(),
    default: 'false',
    help: 'Whether data is evicted from the page cache after a read of more than 256 KiB. A client may override this.',
  }),
  readaheadBytes: option({
    key: 'dfs.datanode.readahead.bytes',
    type: size(0),
    default: '8m',
    help: 'The limit for the readahead of a sequential reader; 0 disables it. A client may override this.',
  }),
  slowDiskMinimumMs: option({
    key: 'dfs.datanode.slowdisk.low.threshold.ms',
    type: integer(1),
    default: '20',
    help: 'A disk that needs less than this (ms) for a seek or for 1 MiB is never reported as slow.',
    reconfigurable: true,
  }),
  slowDiskMinimumDisks: option({
    key: 'dfs.datanode.min.outlier.detection.disks',
    type: integer(2),
    default: '2',
    help: 'Minimum number of active disks of a storage type for slow disk detection.',
    reconfigurable: true,
  }),
  slowDisksToExclude: optional({
    key: 'dfs.datanode.max.slowdisks.to.exclude',
    type: integer(0),
    help: 'Maximum number of slow disks of a storage type that get no new replicas. By default, all are avoided.',
    reconfigurable: true,
  }),
  socketWriteTimeoutMs: option({
    key: 'dfs.datanode.socket.write.timeout',
    type: duration('ms'),
    default: '480000',
    help: 'Write timeout for data transfer connections; 0 means no timeout.',
  }),
  findsSlowPeers: option({
    key: 'dfs.datanode.peer.stats.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether a datanode reports slow peers and its own scheduling delay. (In HDFS the default is false.)',
    reconfigurable: true,
  }),
  slowPeerMinimumPeers: option({
    key: 'dfs.datanode.min.outlier.detection.nodes',
    type: integer(1),
    default: '2',
    help: 'Minimum number of peers that a datanode needs for slow peer detection. (In HDFS the default is 10.)',
    reconfigurable: true,
  }),
  slowPeerMinimumPackets: option({
    key: 'dfs.datanode.peer.metrics.min.outlier.detection.samples',
    type: integer(1),
    default: '1000',
    help: 'Minimum number of packets sent to a peer before it is included in slow peer detection.',
    reconfigurable: true,
  }),
  slowPeerMinimumMs: option({
    key: 'dfs.datanode.slowpeer.low.threshold.ms',
    type: integer(1),
    default: '5',
    help: 'A peer whose packet latency is below this value (ms) is never reported as slow.',
    reconfigurable: true,
  }),
  socketKeepaliveMs: option({
    key: 'dfs.datanode.socket.reuse.keepalive',
    type: duration('ms'),
    default: '4000',
    help: 'How long a connection may stay idle between requests.',
  }),
};

/** Conditions that these settings must meet together. */
export const datanodeRules: readonly ConfigRule[] = [
  ...protectionRules('datanode'),
  ...httpSecurityRules,
  ...halfSecureRules,
  ...dataPortRules,
  ldapIsComplete,
  {
    options: [datanodeOptions.dataDirs],
    check: (config) => distinctDirectories(config.get(datanodeOptions.dataDirs)),
  },
  {
    options: [datanodeOptions.failedVolumesTolerated, datanodeOptions.dataDirs],
    check: (config) =>
      config.get(datanodeOptions.failedVolumesTolerated) < config.get(datanodeOptions.dataDirs).length
        ? undefined
        : 'the number of volumes that may fail must be lower than the number of volumes',
  },
];
