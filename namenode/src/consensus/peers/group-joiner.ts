import type { Timer } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { callAsync } from '@rfs/protocol/rpc';
import { decodeMembership } from '../raft/index.js';
import {
  type GroupView,
  isSameNode,
  type Member,
  memberMessage,
  peerAddress,
  type Replicator,
} from '../replicator/index.js';
import { callMember, type Description, describeAll } from './member-calls.js';
import { groupProtocol, type MemberCaller } from './protocol.js';

/** The first pause is short, because the others may just be starting. Each further one is longer, up to the limit. */
const FIRST_PAUSE_MS = 25;
const LONGEST_PAUSE_MS = 200;
const SPARE_PAUSE_MS = 2000;
/** Number of attempts between two log lines. */
const ATTEMPTS_PER_LINE = 50;

export interface GroupJoinerOptions extends MemberCaller {
  readonly replicator: Replicator;
  readonly group: GroupView;
  /** The member addresses (host:port) of nodes that may know the group. */
  readonly contacts: readonly string[];
  /** This node with its present addresses, without an id. */
  readonly node: Omit<Member, 'id'>;
  /** The newest version of the log's rules that this program knows. */
  readonly knownVersion: number;
  readonly log: Logger;
  /** Only for a spare. It keeps asking whether it is still a member, because nobody talks to one that was removed. */
  readonly spare?: { readonly groupId: string; readonly removed: () => void } | undefined;
}

/**
 * Makes this node known to its group. A node with an empty journal asks to join. A member reports its new addresses if
 * the group has old ones. Repeats the call until it succeeds.
 */
export class GroupJoiner {
  private readonly options: GroupJoinerOptions;
  private timer: Timer | null = null;
  private closed = false;
  private wasAdmitted = false;
  private attempts = 0;
  private pauseMs = FIRST_PAUSE_MS;

  constructor(options: GroupJoinerOptions) {
    this.options = options;
  }

  /** Starts. A member calls even if the group already knows it, to learn whether it is still a member. */
  start(): void {
    void this.attempt();
  }

  private again(): void {
    if (!this.isKnown() || this.options.spare !== undefined) this.start();
  }

  close(): void {
    this.closed = true;
    this.timer?.cancel();
  }

  /** Asks the other members, and the contacts, what they know of a group. */
  describeOthers(): Promise<Description[]> {
    return describeAll(this.options, this.others());
  }

  private isKnown(): boolean {
    const { group, node } = this.options;
    const known = group.members.find(({ id }) => id === group.self);
    if (known === undefined) return false;
    return isSameNode(known, node);
  }

  private others(): string[] {
    const { contacts, group, node } = this.options;
    const own = peerAddress(node);
    return [...new Set([...group.members.map(peerAddress), ...contacts])].filter((address) => address !== own);
  }

  private async attempt(): Promise<void> {
    const { group, node, knownVersion, spare, clock } = this.options;
    const clusterId = spare?.groupId ?? group.roster.clusterId;
    const queue = [...(group.leading ? [peerAddress(node)] : []), ...this.others()];
    const asked = new Set<string>();
    let refusal: Failure | undefined;
    let removed = false;
    for (let contact = queue.shift(); contact !== undefined; contact = queue.shift()) {
      if (this.closed || asked.has(contact)) continue;
      asked.add(contact);
      const member = memberMessage({ ...node, id: group.self });
      const answer = await callMember(this.options, contact, (client) =>
        callAsync(client, groupProtocol, 'join', {
          member,
          knownVersion,
          clusterId,
          incarnationId: group.incarnation?.id,
        }),
      );
      if (this.closed) return;
      if (isFailure(answer)) {
        refusal = answer;
        removed ||= answer.code === 'AccessControlException' && group.self !== 0;
      } else if (answer.leaderPeer !== undefined) queue.unshift(answer.leaderPeer);
      else if (answer.membership !== undefined) {
        this.onAdmitted(answer.id, answer.membership);
        if (spare !== undefined) this.timer = clock.setTimer(SPARE_PAUSE_MS, () => this.start());
        return;
      }
    }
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
    if (!this.isKnown() && this.attempts++ % ATTEMPTS_PER_LINE === 0) {
      this.options.log.info('the group does not accept this node yet', { asked: [...asked], refusal });
    }
    this.timer = clock.setTimer(this.pauseMs, () => this.again());
    this.pauseMs = Math.min(2 * this.pauseMs, LONGEST_PAUSE_MS);
  }

  private onAdmitted(id: number, membership: Uint8Array): void {
    const { replicator, log } = this.options;
    if (!this.wasAdmitted) log.info('the group knows this node', { id });
    this.wasAdmitted = true;
    if (replicator.mustJoin && replicator.membership === undefined) replicator.join(id, decodeMembership(membership));
  }
}
