import type { Clock } from '@rfs/base/env';
import { ANY_REQUEST_BYTES, type ClusterSecret, type Protocol, type RpcClientIdentity } from '@rfs/protocol/rpc';
import { GroupProtocolMethods, RaftPeerProtocolMethods, SnapshotProtocolMethods } from '../../generated/raft.js';

/** The credentials and dependencies that a member needs to call other members. */
export interface MemberRpcContext {
  readonly user: string;
  readonly secret: ClusterSecret;
  readonly identity: RpcClientIdentity;
  readonly clock: Clock;
}

/** One-way Raft messages in batches. Some batches request an acknowledgement, to detect an unresponsive member. */
export const peerProtocol: Protocol<typeof RaftPeerProtocolMethods> = {
  name: 'rfs.RaftPeerProtocol',
  version: 1,
  methods: RaftPeerProtocolMethods,
  keepsBytes: ['deliver'],
  largeRequests: { deliver: ANY_REQUEST_BYTES },
};

/**
 * Describes the Raft group and changes its membership. Joining nodes use the member port, and operators use the RPC
 * port.
 */
export const raftGroupProtocol: Protocol<typeof GroupProtocolMethods> = {
  name: 'rfs.GroupProtocol',
  version: 1,
  methods: GroupProtocolMethods,
};

/** Transfers Raft snapshots to members whose next entry has been compacted. */
export const raftSnapshotProtocol: Protocol<typeof SnapshotProtocolMethods> = {
  name: 'rfs.SnapshotProtocol',
  version: 1,
  methods: SnapshotProtocolMethods,
};

/**
 * The time limits for a connection to a member. The kernel completes the TCP handshake even on a busy host, and a short
 * limit reconnects soon after a partition. TLS and the login need CPU time in both processes, so repeating them after a
 * short limit would only add to the load.
 */
export const MEMBER_CONNECTION_TIMEOUTS = { connectTimeoutMs: 2000, handshakeTimeoutMs: 10_000 } as const;
