import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Network } from '@rfs/base/network';
import { seededRandom } from '@rfs/base/system';
import type { DatanodeIDProto, LocatedBlockProto, TokenProto } from '@rfs/protocol/messages';
import { type Credentials, callAsync, protocols, RpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import type { ClientSettings } from '../settings/index.js';

/**
 * How much of a block readers may see while it is written, or that this is unknown at the moment. Unknown does not mean
 * empty.
 */
export type LastBlockLength =
  { readonly kind: 'known'; readonly lengthBytes: number } | { readonly kind: 'unknown'; readonly reason: string };

/** The response of one datanode. `none` means that it has no replica, which alone is not conclusive. */
type ReplicaLength = LastBlockLength | { readonly kind: 'none' };

/** Who calls the RPC port of datanodes. */
export interface DatanodeRpcIdentity {
  readonly user: string;
  readonly network: Network;
  /** The credentials for a login with a block token. */
  withToken(token: TokenProto): Credentials;
}

/** What a query needs of a located block. */
export interface BlockToMeasure extends Pick<LocatedBlockProto, 'b' | 'blockToken'> {
  readonly locs: readonly { readonly id: DatanodeIDProto }[];
}

type Settings = Pick<ClientSettings, 'useDatanodeHostname' | 'connectTimeoutMs'> & { readonly callTimeoutMs?: number };

/** A running datanode responds immediately. */
const TIMEOUT_MS = 10_000;

/**
 * Queries the datanodes for a block's visible length and returns the first one reported. The block counts as empty only
 * if every datanode in its pipeline says that it has no replica, and the namenode knows of no bytes. Then its writer
 * has not begun to send it. (DFSInputStream.readBlockLength does the same, but also treats a block without locations as
 * empty.)
 */
export async function fetchVisibleLength(
  block: BlockToMeasure,
  caller: DatanodeRpcIdentity,
  settings: Settings,
  clock: Clock,
): Promise<LastBlockLength> {
  const reasons: string[] = [];
  for (const { id } of block.locs) {
    const response = await request(id, block, caller, settings, clock);
    if (response.kind === 'known') return response;
    if (response.kind === 'unknown') reasons.push(`${id.ipAddr}:${id.xferPort}: ${response.reason}`);
  }
  if (block.locs.length === 0) return { kind: 'unknown', reason: 'no datanode is known to have it' };
  if (reasons.length > 0) return { kind: 'unknown', reason: reasons.join('; ') };
  const writtenBytes = block.b.numBytes ?? 0;
  if (writtenBytes === 0) return { kind: 'known', lengthBytes: 0 };
  return { kind: 'unknown', reason: `no datanode has a replica, but ${writtenBytes} bytes were written` };
}

async function request(
  id: DatanodeIDProto,
  block: BlockToMeasure,
  caller: DatanodeRpcIdentity,
  settings: Settings,
  clock: Clock,
): Promise<ReplicaLength> {
  const host = settings.useDatanodeHostname ? id.hostName : id.ipAddr;
  const { blockToken } = block;
  // The datanode remembers nothing about its callers, so the client ids may be predictable.
  const identity = new RpcClientIdentity(seededRandom(`${id.datanodeUuid} ${clock.monotonicMs()}`));
  const client = await new Promise<RpcClient | Failure>((resolve) => {
    RpcClient.connect(
      {
        host,
        port: id.ipcPort,
        user: caller.user,
        credentials: blockToken.identifier.length === 0 ? undefined : caller.withToken(blockToken),
        protocol: protocols.clientDatanode,
        identity,
        clock,
        network: caller.network,
        connectTimeoutMs: Math.min(TIMEOUT_MS, settings.connectTimeoutMs),
        callTimeoutMs: settings.callTimeoutMs ?? TIMEOUT_MS,
      },
      resolve,
    );
  });
  if (isFailure(client)) return { kind: 'unknown', reason: client.message };
  try {
    const response = await callAsync(client, protocols.clientDatanode, 'getReplicaVisibleLength', { block: block.b });
    if (isFailure(response)) {
      return response.code === 'ReplicaNotFoundException'
        ? { kind: 'none' }
        : { kind: 'unknown', reason: response.message };
    }
    // Apache's datanodes return -1 for a replica that they had before a restart.
    if (response.length < 0) return { kind: 'unknown', reason: 'its replica waits for recovery' };
    return { kind: 'known', lengthBytes: response.length };
  } finally {
    client.close();
  }
}
