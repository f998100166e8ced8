import { promisify } from 'node:util';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { ProtocolTable, type RpcServerOptions, rpcLimitsFrom } from '@rfs/protocol/rpc';
import { addMemberProtocols, addRaftSnapshotProtocol } from '../../consensus/peers/index.js';
import type { NamenodeEnv } from '../../environment/index.js';
import { memberPortAddress } from '../../environment/index.js';
import type { RaftMember } from '../member/group.js';
import { openRpcPort } from './rpc-port.js';

/**
 * One connection carries the forwarded calls of all users, so pausing it would block all users behind one. The sender and
 * the call queue limit these calls instead.
 */
const MEMBER_LIMITS = {
  maxCallsPerConnection: Number.POSITIVE_INFINITY,
  maxCallsPerUser: Number.POSITIVE_INFINITY,
  maxUserCallsPerIteration: Number.POSITIVE_INFINITY,
  maxPendingBytesPerUser: Number.POSITIVE_INFINITY,
};

/** What a namenode adds to its member port. */
export interface PeerServerExtras extends Pick<RpcServerOptions, 'stateId' | 'onCall'> {
  readonly add?: (table: ProtocolTable) => void;
}

/** Opens the member port, for communication within the group. Every caller must authenticate as a member. */
export async function openPeerServer(
  config: Config,
  { clock, log, tracer }: NamenodeEnv,
  deps: RaftMember,
  { add, ...more }: PeerServerExtras,
  lifecycle: Lifecycle,
): Promise<number> {
  const table = new ProtocolTable();
  addMemberProtocols(table, deps, log);
  addRaftSnapshotProtocol(table, deps.replicator, deps.source, deps.versions);
  add?.(table);
  const { bindHost, port } = memberPortAddress(config);
  const open = (at: number) =>
    openRpcPort(log, {
      host: bindHost,
      port: at,
      table,
      clock,
      tracer,
      secret: deps.secret,
      limits: { ...rpcLimitsFrom(config), ...MEMBER_LIMITS },
      onForcedClose: (close) => log.warn('closed a connection to the member port', close),
      ...more,
    });
  const server = await lifecycle.open(
    'port for members',
    () =>
      open(port).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'EADDRINUSE' || !mayUseAnyPort(config, deps)) throw error;
        log.warn('the port for members is in use, so this node takes a free one', {
          port,
          next: `before other namenodes join, free the port or set ${options.memberAddress.key}, and start this node again`,
        });
        return open(0);
      }),
    (opened) => promisify(opened.close.bind(opened))(),
  );
  return server.port;
}

/** True if no particular port is configured and no other member needs to find this node. */
function mayUseAnyPort(config: Config, { nodeConfig, group }: RaftMember): boolean {
  return config.get(options.memberAddress) === undefined && nodeConfig.isAlone && group.members.length === 1;
}
