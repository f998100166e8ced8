import { PeriodicTask } from '@rfs/base/env';
import { type Backoff, backoffDelayMs, type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { callAsync } from '@rfs/protocol/rpc';
import { decodeMembership } from '../raft/index.js';
import {
  encodeRaftMember,
  isSameRaftMember,
  peerAddress,
  type RaftGroupView,
  type RaftMemberInfo,
  type RaftReplicator,
} from '../replicator/index.js';
import { callMember, describeAllMembers, type MemberDescribeResult } from './member-calls.js';
import { type MemberRpcContext, raftGroupProtocol } from './protocol.js';

/** The initial retry delay is short, because the other members may be starting. */
const RETRY_BACKOFF: Backoff = { firstMs: 25, maxMs: 200 };
const SPARE_PAUSE_MS = 2000;
/** Number of attempts between two log lines. */
const ATTEMPTS_PER_LINE = 50;

export interface RaftGroupJoinerOptions extends MemberRpcContext {
  readonly replicator: RaftReplicator;
  readonly group: RaftGroupView;
  /** The member addresses (host:port) of nodes that may know the group. */
  readonly contacts: readonly string[];
  /** This node with its current addresses, without an id. */
  readonly node: Omit<RaftMemberInfo, 'id'>;
  /** The newest log version that this release supports. */
  readonly knownVersion: number;
  readonly log: Logger;
  /**
   * Set only for a spare, which polls whether it is still a member, because the group sends nothing to a removed
   * member.
   */
  readonly spare?: { readonly groupId: string; readonly removed: () => void } | undefined;
}

/**
 * Registers this node with its Raft group. A node with an empty journal requests to join. A member reports its new
 * addresses if they have changed. The request is retried until it succeeds.
 */
export class RaftGroupJoiner {
  private readonly options: RaftGroupJoinerOptions;
  private readonly requests: PeriodicTask;
  private wasAdmitted = false;
  /** The attempts since the last admission. */
  private failures = 0;

  constructor(options: RaftGroupJoinerOptions) {
    this.options = options;
    const delayMs = (): number => backoffDelayMs(RETRY_BACKOFF, this.failures) || SPARE_PAUSE_MS;
    this.requests = new PeriodicTask(options.clock, delayMs, ({ signal }) => this.attempt(signal));
  }

  /** Sends the first join request. An existing member also sends one, to detect whether it has been removed. */
  start(): void {
    this.requests.runNow();
  }

  close(): void {
    this.requests.stop();
  }

  /** Requests a description of the Raft group from the other members and the contacts. */
  describeOthers(): Promise<MemberDescribeResult[]> {
    return describeAllMembers(this.options, this.others());
  }

  private isKnown(): boolean {
    const { group, node } = this.options;
    const known = group.members.find(({ id }) => id === group.self);
    if (known === undefined) return false;
    return isSameRaftMember(known, node);
  }

  private others(): string[] {
    const { contacts, group, node } = this.options;
    const own = peerAddress(node);
    return [...new Set([...group.members.map(peerAddress), ...contacts])].filter((address) => address !== own);
  }

  private async attempt(stop: AbortSignal): Promise<void> {
    const { group, node, knownVersion, spare } = this.options;
    if (this.failures > 0 && this.isKnown() && spare === undefined) return this.close();
    const clusterId = spare?.groupId ?? group.roster.clusterId;
    const queue = [...(group.leading ? [peerAddress(node)] : []), ...this.others()];
    const requested = new Set<string>();
    let refusal: Failure | undefined;
    let removed = false;
    for (let contact = queue.shift(); contact !== undefined; contact = queue.shift()) {
      if (requested.has(contact)) continue;
      requested.add(contact);
      const member = encodeRaftMember({ ...node, id: group.self });
      const response = await callMember(this.options, contact, (client) =>
        callAsync(client, raftGroupProtocol, 'join', {
          member,
          knownVersion,
          clusterId,
          incarnationId: group.incarnation?.id,
        }),
      );
      if (stop.aborted) return;
      if (isFailure(response)) {
        refusal = response;
        removed ||= response.code === 'AccessControlException' && group.self !== 0;
      } else if (response.leaderPeer !== undefined) queue.unshift(response.leaderPeer);
      else if (response.membership !== undefined) {
        this.onAdmitted(response.id, response.membership);
        this.failures = 0;
        if (spare === undefined) this.close();
        return;
      }
    }
    if (removed) this.close();
    if (removed && spare !== undefined) {
      spare.removed();
      return;
    }
    if (removed) {
      this.options.log.error(
        'this node is no longer a member of its group; it can join again with an empty directory',
        {
          refusal,
        },
      );
      return;
    }
    if (this.failures++ % ATTEMPTS_PER_LINE === 0 && !this.isKnown()) {
      this.options.log.info('the group does not accept this node yet', { requested: [...requested], refusal });
    }
  }

  private onAdmitted(id: number, membership: Uint8Array): void {
    const { replicator, log } = this.options;
    if (!this.wasAdmitted) log.info('the group knows this node', { id });
    this.wasAdmitted = true;
    if (replicator.mustJoin && replicator.membership === undefined) replicator.join(id, decodeMembership(membership));
  }
}
