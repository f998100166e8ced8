import type { Metrics } from '@rfs/base/metrics';
import type { BlockManager } from '../blocks/index.js';
import type { FederationLayer } from '../federation/index.js';
import { MoveState } from '../generated/mounts.js';
import type { StateMachine } from '../namespace/index.js';

/** Adds the metrics about a federation. With one nameservice they are 0. */
export function registerFederationMetrics(
  metrics: Metrics,
  machine: StateMachine,
  { pool }: BlockManager,
  layer: FederationLayer,
): void {
  const { counts } = layer.router;
  const moves = (state: MoveState): number =>
    machine.federation?.table.moves.filter((move) => move.state === state).length ?? 0;
  const silent = (): number => {
    const { silentMs, others = [] } = layer.view.neighbours() ?? {};
    return silentMs === undefined ? others.filter((other) => other.silentMs !== undefined).length : 1;
  };
  const totals: [string, string, () => number][] = [
    ['calls_forwarded', 'Calls, or parts of calls, that were sent to another nameservice', () => counts.forwarded],
    ['calls_gathered', 'Calls whose response combined results from several nameservices', () => counts.gathered],
    ['calls_delayed', 'Calls that waited for a move, a rename or another nameservice', () => counts.delayed],
    [
      'entries_copied',
      'Entries that this namenode has received for moves and renames',
      () => layer.participant.importedEntries,
    ],
    ['renames', 'Cross-nameservice renames that this namenode has coordinated', () => layer.renames],
  ];
  const gauges: [string, string, () => number][] = [
    ['epoch', "Epoch of this nameservice's mount table", () => machine.federation?.epoch ?? 0],
    ['shared_directories', 'Mount points and the directories above them', () => machine.federation?.shared.size ?? 0],
    [
      'frozen_paths',
      'Paths whose calls are blocked by a move or a rename',
      () => machine.federation?.participation.prepared?.frozen.length ?? 0,
    ],
    [
      'unconfirmed_blocks',
      'Blocks from other nameservices whose replicas the datanodes have not confirmed yet',
      () => pool.unconfirmedBlocks,
    ],
    ['moves_pending', 'Running and queued moves', () => moves(MoveState.PENDING)],
    ['moves_failed', 'Moves that have failed, among the last 20', () => moves(MoveState.FAILED)],
    ['silent_nameservices', 'Other nameservices that are known to have no leader', silent],
    [
      'advice',
      "Open recommendations of the controller; 0 except on the root group's leader",
      () => layer.controller?.status().advice.length ?? 0,
    ],
    [
      'spares',
      "Available spares; 0 except on the root group's leader",
      () => layer.controller?.status().spares.length ?? 0,
    ],
  ];
  for (const [name, help, read] of totals) metrics.measureTotal(`rfs_federation_${name}_total`, help, read);
  for (const [name, help, read] of gauges) metrics.measure(`rfs_federation_${name}`, help, read);
}
