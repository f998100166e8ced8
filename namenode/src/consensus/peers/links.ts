import { maxOf } from '@rfs/base/collections';
import type { IntegrityReportProto } from '../../generated/raft.js';
import type { PeerId, RaftMessage } from '../raft/index.js';
import { type MemberRoster, peerAddress, type RaftTransport } from '../replicator/index.js';
import { RaftPeerConnection, type RaftPeerConnectionContext } from './peer.js';

/** The timing of elections. */
export interface ElectionTiming {
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly leaseTicks: number;
  readonly heartbeatTicks: number;
  readonly cacheBytes: number;
}

/**
 * The connections to all other members, according to the newest membership in the log. While this member catches up,
 * that membership is outdated and may not include the leader, which would get no responses and stop sending. Therefore
 * a connection is also opened to each member that has completed the handshake with this node and whose id is newer than
 * any in the log. The log may also have an outdated address, so the address in a member's handshake takes precedence.
 */
export class PeerLinks implements RaftTransport {
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly leaseTicks: number;
  readonly heartbeatTicks: number;
  readonly cacheBytes: number;
  private readonly context: RaftPeerConnectionContext;
  private readonly peers = new Map<PeerId, RaftPeerConnection>();
  /** The highest member id in the log. Ids are never reused. */
  private newestId: PeerId = 0;
  /** The members whose address comes from their handshake. */
  private readonly confirmed = new Set<PeerId>();
  private ownAddress: string | undefined;

  constructor(clock: ElectionTiming, context: Omit<RaftPeerConnectionContext, 'address'>) {
    this.tickMs = clock.tickMs;
    this.electionTicks = clock.electionTicks;
    this.leaseTicks = clock.leaseTicks;
    this.heartbeatTicks = clock.heartbeatTicks;
    this.cacheBytes = clock.cacheBytes;
    this.context = { ...context, address: () => this.ownAddress };
  }

  /** Sets the host:port that this node states in its handshakes, and repeats those that it has made. */
  announce(address: string): void {
    this.ownAddress = address;
    for (const [id, peer] of this.peers) this.open(id, peer.address);
  }

  send(messages: readonly RaftMessage[]): void {
    for (const message of messages) this.peers.get(message.to)?.send(message);
    // All messages of one event-loop iteration are sent to each member as one frame.
    for (const peer of this.peers.values()) peer.flush();
  }

  /** Sends a report to all members that are connected. */
  broadcast(report: IntegrityReportProto): void {
    for (const peer of this.peers.values()) peer.report(report);
  }

  /** Updates the connections to match the membership in the log. */
  follow({ members, lastId }: Pick<MemberRoster, 'members' | 'lastId'>): void {
    const self = this.context.self();
    this.newestId = maxOf([lastId, ...members.map(({ id }) => id)]);
    for (const [id, peer] of this.peers) {
      const member = members.find((each) => each.id === id);
      if (id > this.newestId || (member && (this.confirmed.has(id) || peerAddress(member) === peer.address))) continue;
      peer.close();
      this.peers.delete(id);
    }
    for (const member of members) {
      const { id } = member;
      if (id !== self && !this.peers.has(id)) this.open(id, peerAddress(member));
    }
  }

  /**
   * Records that member `id` has connected to this node, and is therefore reachable.
   * @param address the member's peer address; undefined if its port is not open yet
   */
  onHandshake(id: PeerId, address: string | undefined): void {
    const peer = this.peers.get(id);
    if (peer === undefined && id <= this.newestId) return;
    if (address !== undefined) this.confirmed.add(id);
    if (address === undefined || address === peer?.address) peer?.retryNow();
    else this.open(id, address);
  }

  /** The host:port where the member accepts connections; undefined if unknown. */
  addressOf(id: PeerId): string | undefined {
    return this.peers.get(id)?.address;
  }

  /** True while the node at this member address has accepted this node as one of its group. */
  isLinked(address: string): boolean {
    return [...this.peers.values()].some((peer) => peer.address === address && peer.isLinked);
  }

  private open(id: PeerId, address: string): void {
    this.peers.get(id)?.close();
    const peer = new RaftPeerConnection(id, address, this.context);
    this.peers.set(id, peer);
    peer.open();
  }

  close(): void {
    for (const peer of this.peers.values()) peer.close();
    this.peers.clear();
  }
}
