import { crc32c } from '@rfs/base/checksum';
import type { RfsAdviceProto } from '@rfs/protocol/messages';
import type { ClusterState } from './cluster-state.js';
import { proposeMembershipChanges } from './members.js';
import { proposeSubtreeMoves } from './moves.js';

/**
 * Turns a proposal into advice once its problem has persisted for `holdMs`. A new leader restarts the timers, which
 * only delays advice.
 */
export class FederationAdvisor {
  private since = new Map<string, number>();

  advise(clusterState: ClusterState): RfsAdviceProto[] {
    const { nowMs } = clusterState;
    const proposals = [...proposeMembershipChanges(clusterState), ...proposeSubtreeMoves(clusterState)];
    this.since = new Map(proposals.map(({ topic }) => [topic, this.since.get(topic) ?? nowMs]));
    return proposals
      .filter(({ topic, holdMs }) => nowMs - (this.since.get(topic) as number) >= holdMs)
      .map(({ topic, holdMs: _holdMs, ...advice }) => ({
        ...advice,
        id: crc32c(Buffer.from(topic + advice.action))
          .toString(16)
          .padStart(8, '0'),
      }));
  }
}
