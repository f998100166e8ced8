import type { Move } from '@rfs/namenode/generated/mounts';
import type { FederationState } from '@rfs/namenode/namespace';
import type { RfsAdviceProto, RfsNameserviceLoadProto } from '@rfs/protocol/messages';
import type { ControllerSettings } from './settings.js';

export type PastSubtreeMove = Pick<Move, 'kind' | 'path' | 'user' | 'state' | 'endedMs'>;

/** Everything that advice depends on. */
export interface ClusterState {
  readonly settings: ControllerSettings;
  /** On the wall clock, like the times of moves. */
  readonly nowMs: number;
  readonly federation: FederationState;
  /** By nameservice. */
  readonly loads: readonly RfsNameserviceLoadProto[];
  /** The moves in the mount table, and those that were refused before they were recorded in it. */
  readonly moves: readonly PastSubtreeMove[];
  /** The advice of the previous round. */
  readonly advice: readonly RfsAdviceProto[];
  /** The number of unassigned spare namenodes. */
  readonly spares: number;
  /** The nameservices that were just given a spare, and may not have reported it yet. */
  readonly expecting: ReadonlySet<string>;
}

/** A recommendation that becomes advice if the current load persists. */
export interface AdviceProposal extends Omit<RfsAdviceProto, 'id'> {
  /** Identifies the problem. It stays the same when another move becomes the best remedy. */
  readonly topic: string;
  /** How long the problem must last. */
  readonly holdMs: number;
}

/** "95 %" */
export function formatPercent(share: number): string {
  return `${Math.round(100 * share)} %`;
}
