import { type Config, clientOptions } from '@rfs/base/config';
import { QOP_OF_PROTECTION } from '@rfs/protocol/sasl';

/** The client's settings. The table `clientOptions` has their keys and meaning. */
export type ClientSettings = Readonly<ReturnType<typeof clientSettings>>;

const PREFETCHED_BLOCKS = 10;
/** Longer than the pauses of a busy machine. Hadoop's default is shorter, but its client does not hedge by default. */
const SLOW_REPLICA_MS = 2000;
const SLOW_INTERNAL_BLOCK_MS = 500;

/** Reads the client's settings from a configuration that was loaded with `clientOptions`. */
export function clientSettings(config: Config) {
  const o = clientOptions;
  return {
    connectTimeoutMs: config.get(o.rpcConnectTimeoutMs),
    callTimeoutMs: config.get(o.rpcTimeoutMs) || Number.MAX_SAFE_INTEGER,
    pingMs: config.get(o.rpcPingIntervalMs),
    silenceMs: config.get(o.rpcSilenceMs),
    maxResponseBytes: config.get(o.rpcMaximumResponseBytes),
    /** How often to try to reach a single namenode, and the pause between attempts. */
    connectRetries: config.get(o.rpcConnectRetries),
    connectRetryMs: config.get(o.rpcConnectRetryMs),
    failoverAttempts: config.get(o.failoverAttempts),
    failoverSleepBaseMs: config.get(o.failoverSleepBaseMs),
    failoverSleepMaximumMs: config.get(o.failoverSleepMaximumMs),

    blockSizeBytes: config.get(o.blockSizeBytes),
    replication: config.get(o.replication),
    bytesPerChecksum: config.get(o.bytesPerChecksum),
    writePacketBytes: config.get(o.writePacketBytes),
    umask: umaskOf(config.get(o.umask)),
    homePrefix: config.get(o.homePrefix),
    /** How long the defaults from the server may be used, in ms. */
    serverDefaultsValidityMs: config.get(o.serverDefaultsValidityMs),

    useDatanodeHostname: config.get(o.useDatanodeHostname),
    /** Empty when connections to datanodes need no login by block token. */
    dataTransferQops: (config.get(o.dataTransferProtection) ?? []).map((level) => QOP_OF_PROTECTION[level]),
    requiresEncryption: config.get(o.encryptDataTransfer),
    socketTimeoutMs: config.get(o.socketTimeoutMs),

    checksumCombineMode: config.get(o.checksumCombineMode),
    readPrefetchBytes: config.get(o.readPrefetchBytes) ?? PREFETCHED_BLOCKS * config.get(o.blockSizeBytes),
    blockAcquireFailures: config.get(o.blockAcquireFailures),
    slowReplicaMs: config.get(o.hedgedReadThresholdMs) ?? SLOW_REPLICA_MS,
    slowInternalBlockMs: config.get(o.hedgedReadThresholdMs) ?? SLOW_INTERNAL_BLOCK_MS,
    retryWindowBaseMs: config.get(o.retryWindowBaseMs),
    lastBlockLengthRetries: config.get(o.lastBlockLengthRetries),
    lastBlockLengthRetryMs: config.get(o.lastBlockLengthRetryMs),
    keepaliveMs: config.get(o.datanodeKeepaliveMs),
    socketCacheCapacity: config.get(o.socketCacheCapacity),

    maximumPacketsInFlight: config.get(o.maximumPacketsInFlight),
    blockWriteRetries: config.get(o.blockWriteRetries),
    locateRetries: config.get(o.locateFollowingBlockRetries),
    locateDelayMs: config.get(o.locateFollowingBlockDelayMs),
    locateMaximumDelayMs: config.get(o.locateFollowingBlockMaximumDelayMs),
    pipelineRecoveryRetries: config.get(o.pipelineRecoveryRetries),
    datanodeRestartTimeoutMs: config.get(o.datanodeRestartTimeoutMs),
    excludedNodesExpiryMs: config.get(o.excludedNodesExpiryMs),
    replaceDatanode: config.get(o.replaceDatanodeEnabled) ? config.get(o.replaceDatanodePolicy) : 'NEVER',
    replaceDatanodeBestEffort: config.get(o.replaceDatanodeBestEffort),
    replaceDatanodeMinimum: config.get(o.replaceDatanodeMinimum),
  };
}

/** Returns the settings with packets of at least `minBytes`, and accordingly fewer packets in flight. */
export function withMinPacketSize(settings: ClientSettings, minBytes: number): ClientSettings {
  const { writePacketBytes, maximumPacketsInFlight } = settings;
  if (writePacketBytes >= minBytes) return settings;
  const fewer = Math.ceil((maximumPacketsInFlight * writePacketBytes) / minBytes);
  return { ...settings, writePacketBytes: minBytes, maximumPacketsInFlight: fewer };
}

/** The bits that fs.permissions.umask-mode removes. It is octal, or symbolic as in `u=rwx,g=rx,o=` (UmaskParser). */
function umaskOf(text: string): number {
  if (/^\s*[0-7]{1,4}\s*$/.test(text)) return Number.parseInt(text, 8) & 0o777;
  let allowed = 0;
  for (const clause of text.split(',')) {
    const match = /^\s*([ugoa]*)([+=-])([rwx]*)\s*$/.exec(clause);
    if (match === null) return 0o022;
    const bits =
      (match[3]!.includes('r') ? 4 : 0) | (match[3]!.includes('w') ? 2 : 0) | (match[3]!.includes('x') ? 1 : 0);
    const who = match[1] === '' || match[1]!.includes('a') ? 'ugo' : match[1]!;
    for (const [letter, shift] of [
      ['u', 6],
      ['g', 3],
      ['o', 0],
    ] as const) {
      if (!who.includes(letter)) continue;
      if (match[2] === '=') allowed = (allowed & ~(7 << shift)) | (bits << shift);
      else if (match[2] === '+') allowed |= bits << shift;
      else allowed &= ~(bits << shift);
    }
  }
  return 0o777 & ~allowed;
}
