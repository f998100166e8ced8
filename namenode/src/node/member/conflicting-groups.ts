// Connects the checks for a second Raft group to a node.
import { join } from 'node:path';
import { readPrivateText, writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { type ClusterSecret, RpcClientIdentity } from '@rfs/protocol/rpc';
import {
  ConflictingGroupMonitor,
  checkConflictingGroups,
  checkJournalNotRolledBack,
  describeRaftGroup,
  exchangeRaftGroupClaims,
  type GroupProtocolDeps,
  type MemberRpcContext,
  type PeerLinks,
  type RaftGroupConflictContender,
  REJOIN_ADVICE,
} from '../../consensus/peers/index.js';
import { peerAddress } from '../../consensus/replicator/index.js';
import type { NamenodeEnv, NodeConfig } from '../../environment/index.js';
import type { NameDirectories } from '../../storage/index.js';
import { NODE_METADATA_FILES } from '../../storage/index.js';

interface Member extends GroupProtocolDeps {
  readonly nodeConfig: NodeConfig;
  readonly links: PeerLinks;
  readonly secret: ClusterSecret;
}

/**
 * Called when the member port is open, before the replicator starts. Returns true if this node must delete its restored state and
 * join the group that another member has restored from the same backup. Throws StartRefused if it must give way to another group.
 */
export async function mustRejoinRaftGroup(env: NamenodeEnv, member: Member): Promise<boolean> {
  const own = contenderOf(member);
  if (own === undefined) return false;
  const caller = callerOf(env, member, 'rivals');
  return (await checkConflictingGroups(caller, own, otherAddresses(member))) === 'rejoin';
}

/** Creates a member's monitor, without running it. Throws StartRefused if the member was superseded in an earlier run. */
export function openConflictingGroupMonitor(
  env: NamenodeEnv,
  member: Member,
  directories: NameDirectories,
  isRestorePending: () => boolean,
): ConflictingGroupMonitor {
  const { replicator, group, links } = member;
  const marker = join(directories.first, NODE_METADATA_FILES.superseded);
  // The marker names its member, so it has no effect once the node is restored or has joined again.
  const owner = (): string => `${replicator.storedRoster.clusterId} ${group.incarnation?.id} ${group.self}`;
  const refusal = (reason = '') =>
    new StartRefused(`${reason}. ${REJOIN_ADVICE}. To keep this state instead, stop that group and remove ${marker}`);
  const [marked, storedReason] = readPrivateText(marker)?.split('\n') ?? [];
  if (marked === owner()) throw refusal(storedReason);
  const caller = callerOf(env, member, 'rival monitor');
  return new ConflictingGroupMonitor({
    clock: env.clock,
    claim: () => {
      // Only a leading namenode is sure to have applied the restore, and the end of its safe mode.
      const { leading } = group;
      return {
        group: describeRaftGroup(member),
        hasLease: leading && group.leased(),
        isTentative: leading && isRestorePending(),
      };
    },
    unlinkedAddresses: () => otherAddresses(member).filter((address) => !links.isLinked(address)),
    exchange: (address, claim) => exchangeRaftGroupClaims(caller, address, claim),
    checkRollback: (other) => {
      const own = contenderOf(member);
      return own && checkJournalNotRolledBack(own, other);
    },
    onSuperseded: (reason) => {
      try {
        writePrivateFile(marker, `${owner()}\n${reason}\n`);
        directories.copyFiles();
      } catch (error) {
        env.log.error('could not record that this member is superseded; do not start it again', { marker, error });
      }
      env.fatal(refusal(reason));
    },
    onStray: (reason) =>
      env.fatal(new StartRefused(`${reason}. ${REJOIN_ADVICE}. To keep this state instead, stop that group first`)),
    onConflict: (reason) => {
      replicator.conflict = reason;
      if (reason === undefined) env.log.info('the other Raft group has stopped; changes are accepted again');
      else env.log.error('another Raft group serves this cluster', { reason });
    },
  });
}

function contenderOf({ replicator, group: { incarnation } }: Member): RaftGroupConflictContender | undefined {
  const { storedRoster, lastIndex, isSoleVoter } = replicator;
  const { clusterId } = storedRoster;
  return incarnation && { clusterId, incarnation, lastIndex, soleVoter: isSoleVoter ? storedRoster : undefined };
}

/** The member addresses of the other members in the configuration and in the journal. */
function otherAddresses({ replicator: { storedRoster, self }, nodeConfig }: Member): string[] {
  const others = storedRoster.members.filter(({ id }) => id !== self).map(peerAddress);
  return [...new Set([...nodeConfig.contacts, ...others])];
}

function callerOf({ clock, random, user }: NamenodeEnv, { secret }: Member, component: string): MemberRpcContext {
  return { user, secret, identity: new RpcClientIdentity(random.fork(component)), clock };
}
