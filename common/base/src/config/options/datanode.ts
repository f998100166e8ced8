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
      'Who may start a block recovery here, besides superusers: users separated by commas, a space, then groups; ' +
      '* allows everybody.',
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
    help: 'The memory for replicas that cache directives name. "ulimit -l" must allow it. With 0 nothing is cached here.',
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
    help: 'How often the datanode looks whether such a client has finished.',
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
    help: 'Clients on this machine get the files of replicas. With this or dfs.client.domain.socket.data.traffic, the datanode opens the domain socket.',
  }),
  domainSocketTraffic: option({
    key: 'dfs.client.domain.socket.data.traffic',
    type: boolean(),
    default: 'false',
    help: 'Clients on this machine read blocks through the domain socket.',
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
    help: 'The same for HTTPS.',
  }),
  ipcAddress: option({
    key: 'dfs.datanode.ipc.address',
    type: address(9867),
    default: '0.0.0.0:9867',
    help: 'Address for RPC of clients and other datanodes.',
    flag: 'ipc-address',
  }),
  hostname: optional({
    key: 'dfs.datanode.hostname',
    type: text(),
    help: 'The host name of the datanode that others see; by default the name of the machine.',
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
      'The threads that send, receive, verify and compress data. By default there are four for each data directory, but ' +
      'one less than the machine has cores, and at most 32.',
  }),
  maximumTransfers: option({
    key: 'dfs.datanode.max.transfer.threads',
    type: integer(1),
    default: '4096',
    help: 'The most connections that transfer data at the same time. With more, the user who has the most loses one.',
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
    help: 'The same in percent of the volume. The larger of the two values applies.',
  }),
  failedVolumesTolerated: option({
    key: 'dfs.datanode.failed.volumes.tolerated',
    type: integer(-1),
    default: '0',
    help: 'How many volumes may fail before the datanode stops; -1 means all but one.',
  }),
  diskTimeoutMs: option({
    key: 'dfs.datanode.disk.check.timeout',
    type: duration('ms', 1),
    default: '10m',
    help:
      'A disk that does not answer for this long counts as failed. Readers and writers use other datanodes long ' +
      'before that.',
  }),
  trashIntervalMs: option({
    key: 'rfs.datanode.trash.interval',
    type: duration('ms', 0),
    default: '1d',
    help:
      'How long a datanode keeps replicas of blocks that the namenode does not know, unless space runs out. ' +
      '`rfs dfsadmin -replicaTrash restore` brings them back.',
  }),
  volumeChoice: option({
    key: 'dfs.datanode.fsdataset.volume.choosing.policy',
    type: choice(
      'org.apache.hadoop.hdfs.server.datanode.fsdataset.RoundRobinVolumeChoosingPolicy',
      'org.apache.hadoop.hdfs.server.datanode.fsdataset.AvailableSpaceVolumeChoosingPolicy',
    ),
    default: 'org.apache.hadoop.hdfs.server.datanode.fsdataset.RoundRobinVolumeChoosingPolicy',
    help: 'How the volume for a new replica is chosen: one after another, or volumes with more free space more often.',
  }),
  diskBalancer: option({
    key: 'dfs.disk.balancer.enabled',
    type: boolean(),
    default: 'true',
    help: 'Fill a volume that is much emptier than the others of its storage type, such as a new disk, from these.',
    reconfigurable: true,
  }),
  diskBalancerThreshold: option({
    key: 'dfs.disk.balancer.plan.threshold.percent',
    type: decimal(0, 100),
    default: '10',
    help: 'A volume is filled while its used share is more than this many percentage points below the mean.',
  }),
  diskBalancerMegabytes: option({
    key: 'dfs.disk.balancer.max.disk.throughputInMBperSec',
    type: integer(1),
    default: '10',
    help: 'How fast a volume is filled, in MB per second.',
  }),
  rewriteBandwidth: option({
    key: 'rfs.datanode.rewrite.bandwidthPerSec',
    type: size(1),
    default: '16m',
    help: 'How many bytes of replicas a datanode compresses, decompresses or shares in a second.',
  }),
  volumesBalancedWithin: option({
    key: 'dfs.datanode.available-space-volume-choosing-policy.balanced-space-threshold',
    type: size(0),
    default: '10737418240',
    help:
      'For AvailableSpaceVolumeChoosingPolicy: volumes are used one after another while their free space differs ' +
      'by less than this.',
  }),
  emptierVolumePreference: option({
    key: 'dfs.datanode.available-space-volume-choosing-policy.balanced-space-preference-fraction',
    type: decimal(0, 1),
    default: '0.75',
    help:
      'For AvailableSpaceVolumeChoosingPolicy: the share of new replicas that goes to the volumes with more free ' +
      'space.',
  }),
  heartbeatIntervalMs: option({
    key: 'dfs.heartbeat.interval',
    type: duration('s', 1),
    default: '3',
    help: 'Time between heartbeats.',
  }),
  fullReportIntervalMs: option({
    key: 'dfs.blockreport.intervalMsec',
    type: duration('ms', 1),
    default: '21600000',
    help: 'Time between full block reports.',
    reconfigurable: true,
  }),
  fullReportDelayMs: option({
    key: 'dfs.blockreport.initialDelay',
    type: duration('s'),
    default: '0',
    help: 'The first full report is delayed by a random time up to this.',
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
    help: 'How long changes are collected before they are sent in one incremental report; 0 sends them at once.',
  }),
  balanceBandwidth: option({
    key: 'dfs.datanode.balance.bandwidthPerSec',
    type: size(0),
    default: '100m',
    help: 'Bytes per second that the balancer may use.',
  }),
  readBandwidth: option({
    key: 'dfs.datanode.data.read.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Bytes per second for all readers together. Clients get equal parts. 0 means no limit.',
    reconfigurable: true,
  }),
  writeBandwidth: option({
    key: 'dfs.datanode.data.write.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Bytes per second for all writers together. Clients get equal parts. 0 means no limit.',
    reconfigurable: true,
  }),
  transferBandwidth: option({
    key: 'dfs.datanode.data.transfer.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Bytes per second for the replicas that this datanode sends to others. 0 means no limit.',
    reconfigurable: true,
  }),
  concurrentMoves: option({
    key: 'dfs.datanode.balance.max.concurrent.moves',
    type: integer(1),
    default: '100',
    help: 'The most replicas that are moved for the balancer at the same time.',
    reconfigurable: true,
  }),
  reconstructions: option({
    key: 'dfs.datanode.ec.reconstruction.threads',
    type: integer(1),
    default: '8',
    help: 'The most block groups that are reconstructed at the same time. Each needs memory for about three stripes.',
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
    help: 'Bytes per second that reconstructions and parity checks may read together; 0 means no limit.',
  }),
  reconstructionWriteBandwidth: option({
    key: 'dfs.datanode.ec.reconstruct.write.bandwidthPerSec',
    type: size(0),
    default: '0',
    help: 'Bytes per second that reconstructions may write together; 0 means no limit.',
  }),
  unitReadTimeoutMs: option({
    key: 'dfs.datanode.ec.reconstruction.stripedread.timeout.millis',
    type: duration('ms'),
    default: '5000',
    help: 'When an internal block takes longer than this for a cell or its checksum, the datanode turns to other internal blocks.',
  }),
  blockPinning: option({
    key: 'dfs.datanode.block-pinning.enabled',
    type: boolean(),
    default: 'false',
    help:
      'Whether replicas that a client wanted on this datanode (favored nodes) are kept from being moved by the ' +
      'balancer.',
  }),
  scanPeriodMs: option({
    key: 'dfs.datanode.scan.period.hours',
    type: duration('h', Number.NEGATIVE_INFINITY),
    default: '504',
    help: 'Each replica is read and checked once in this time. 0 means three weeks; a negative value switches it off.',
  }),
  scanBytesPerSecond: option({
    key: 'dfs.block.scanner.volume.bytes.per.second',
    type: size(0),
    default: '1048576',
    help: 'Bytes per second that this check may read on each volume; 0 switches it off.',
  }),
  scanCursorSaveMs: option({
    key: 'dfs.block.scanner.cursor.save.interval.ms',
    type: duration('ms'),
    default: '600000',
    help: 'How often the position of this check is saved.',
  }),
  directoryScanIntervalMs: option({
    key: 'dfs.datanode.directoryscan.interval',
    type: duration('s', Number.NEGATIVE_INFINITY),
    default: '21600',
    help:
      'Time between comparisons of the files on disk with the list of replicas in memory. A value below 1 ' +
      'switches them off.',
  }),
  syncOnClose: option({
    key: 'dfs.datanode.synconclose',
    type: boolean(),
    default: 'false',
    help: 'Whether each replica is synced to disk when it is finished.',
  }),
  socketWriteTimeoutMs: option({
    key: 'dfs.datanode.socket.write.timeout',
    type: duration('ms'),
    default: '480000',
    help: 'A receiver that reads nothing for this long counts as failed; 0 waits forever.',
  }),
  findsSlowPeers: option({
    key: 'dfs.datanode.peer.stats.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether a datanode reports others that take data much more slowly than the rest. (In HDFS the default is false.)',
    reconfigurable: true,
  }),
  slowPeerMinimumPeers: option({
    key: 'dfs.datanode.min.outlier.detection.nodes',
    type: integer(1),
    default: '2',
    help: 'A datanode compares others only when it has sent data to at least this many. (In HDFS the default is 10.)',
    reconfigurable: true,
  }),
  slowPeerMinimumPackets: option({
    key: 'dfs.datanode.peer.metrics.min.outlier.detection.samples',
    type: integer(1),
    default: '1000',
    help: 'The packets that a datanode must have sent to another one before it compares it.',
    reconfigurable: true,
  }),
  slowPeerMinimumMs: option({
    key: 'dfs.datanode.slowpeer.low.threshold.ms',
    type: integer(1),
    default: '5',
    help: 'A datanode that takes a packet in less time than this (ms) is never called slow.',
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
