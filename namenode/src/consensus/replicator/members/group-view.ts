import type { IncarnationProto } from '../../../generated/raft.js';
import type { PeerId } from '../../raft/index.js';
import type { RaftReplicator } from '../replicator.js';
import type { LinearizableReadSink } from '../types.js';
import type { RaftGroup, RaftMemberInfo } from './group.js';
import { decodeRoster, EMPTY_MEMBER_ROSTER, type MemberRoster } from './roster.js';

const ORIGINAL: IncarnationProto = { id: 0, restoredMs: 0, index: 0, ancestors: [] };

/** The group as the replicator of one member knows it. */
export class RaftGroupView implements RaftGroup {
  private readonly replicator: RaftReplicator;
  private context: Uint8Array | undefined;
  private decoded: MemberRoster = EMPTY_MEMBER_ROSTER;

  constructor(replicator: RaftReplicator) {
    this.replicator = replicator;
  }

  get self(): PeerId {
    return this.replicator.self;
  }

  get leading(): boolean {
    return this.replicator.leading;
  }

  leased(nowMs?: number): boolean {
    return this.replicator.leased(nowMs);
  }

  get current(): boolean {
    const { replicator } = this;
    return replicator.leased() && replicator.appliedIndex === replicator.committedIndex;
  }

  get isWithdrawn(): boolean {
    return this.replicator.isWithdrawn;
  }

  get journalWriteMs(): number {
    return this.replicator.journalWriteMs;
  }

  get leader(): RaftMemberInfo | undefined {
    const { leader } = this.replicator;
    if (leader === 0) return undefined;
    const member = this.members.find(({ id }) => id === leader);
    // A journal node that leads will transfer leadership soon, and serves no requests.
    return member?.role === 'journal' ? undefined : member;
  }

  /** True if this member is a voter and the group is not in joint consensus. */
  get votes(): boolean {
    const { membership, self } = this.replicator;
    return membership !== undefined && membership.outgoing.length === 0 && membership.voters.includes(self);
  }

  /** Why this member cannot do its work, as a text for operators; undefined while it can. */
  get fault(): string | undefined {
    const { spaceGuard, disks, isWithdrawn, conflict } = this.replicator;
    if (isWithdrawn) return 'The namespace of this member is damaged or disputed';
    if (conflict !== undefined) return conflict;
    return spaceGuard.isFull ? `The disk of the ${spaceGuard.fullDisk} is full` : disks.fault;
  }

  get members(): readonly RaftMemberInfo[] {
    return this.roster.members;
  }

  /**
   * The group's incarnation, also available before startup. Undefined while a catching-up node has a membership from
   * before a restore that does not include the node.
   */
  get incarnation(): IncarnationProto | undefined {
    const { members, incarnation = ORIGINAL } = this.replicator.membership ? this.roster : this.replicator.storedRoster;
    return members.some(({ id }) => id === this.self) ? incarnation : undefined;
  }

  knownVersion(member: PeerId): number | undefined {
    return this.replicator.progressOf(member)?.knownVersion;
  }

  get roster(): MemberRoster {
    const context = this.replicator.membership?.context;
    if (context !== this.context) {
      this.context = context;
      this.decoded = context === undefined ? EMPTY_MEMBER_ROSTER : decodeRoster(context);
    }
    return this.decoded;
  }

  readIndex(sink: LinearizableReadSink): void {
    this.replicator.readIndex(sink);
  }

  watch(listener: () => void): () => void {
    return this.replicator.watch(listener);
  }
}
