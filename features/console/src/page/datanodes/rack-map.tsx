import type { DatanodeStatus } from '../api/index.js';
import { datanodeHealthOf, formatDatanodeState, usedSpaceRatio } from './health.js';

interface RackMapProps {
  readonly nodes: readonly DatanodeStatus[];
  readonly nowMs: number;
  /** Filters the datanodes by a substring of their name. */
  readonly find: (text: string) => void;
}

/** Draws each datanode as a small usage bar, grouped by rack, so that outliers stand out. */
export function RackMap({ nodes, nowMs, find }: RackMapProps) {
  const racks = new Map<string, DatanodeStatus[]>();
  for (const node of nodes) racks.set(node.rack, [...(racks.get(node.rack) ?? []), node]);
  const sorted = [...racks].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
  return (
    <section class="rack-map" aria-label="Racks">
      <p class="muted">
        Each column is a datanode, and its height shows its disk usage. Those in colour have a problem, or are being
        taken out of service.
      </p>
      {sorted.map(([rack, members]) => (
        <div key={rack}>
          <button type="button" class="quiet" onClick={() => find(rack)}>
            {rack}
          </button>
          <ul>
            {members.map((node) => (
              <li key={node.name} class={datanodeHealthOf(node)} title={titleOf(node, nowMs)}>
                <i style={{ height: `${Math.round(usedSpaceRatio(node) * 100)}%` }} />
              </li>
            ))}
          </ul>
        </div>
      ))}
    </section>
  );
}

function titleOf(node: DatanodeStatus, nowMs: number): string {
  const usage = node.state === 'dead' ? '' : `, ${Math.round(usedSpaceRatio(node) * 100)} % used`;
  return `${node.hostName}${usage}: ${formatDatanodeState(node, nowMs)}`;
}
