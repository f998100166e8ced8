import type { Clock } from '@rfs/base/env';
import type { ClientIdentity, ClusterSecret, Protocol } from '@rfs/protocol/rpc';
import { GroupProtocolMethods, RaftPeerProtocolMethods, SnapshotProtocolMethods } from '../../generated/raft.js';

/** The credentials and dependencies that a member needs to call other members. */
export interface MemberCaller {
  readonly user: string;
  readonly secret: ClusterSecret;
  readonly identity: ClientIdentity;
  readonly clock: Clock;
}

/** One-way Raft messages in batches. Some batches request an acknowledgement, to detect an unresponsive member. */
export const peerProtocol: Protocol<typeof RaftPeerProtocolMethods> = {
  name: 'rfs.RaftPeerProtocol',
  version: 1,
  methods: RaftPeerProtocolMethods,
  keepsBytes: ['deliver'],
};

/**
 * Describes the Raft group and changes its membership. Joining nodes use the member port, and operators use the RPC
 * port.
 */
export const groupProtocol: Protocol<typeof GroupProtocolMethods> = {
  name: 'rfs.GroupProtocol',
  version: 1,
  methods: GroupProtocolMethods,
};

/** Transfers Raft snapshots to members whose next entry has been compacted. */
export const snapshotProtocol: Protocol<typeof SnapshotProtocolMethods> = {
  name: 'rfs.SnapshotProtocol',
  version: 1,
  methods: SnapshotProtocolMethods,
};
