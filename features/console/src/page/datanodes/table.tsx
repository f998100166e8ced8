import { ArrowDown, ArrowUp } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { DatanodeStatus } from '../api/index.js';
import { formatBytes, formatCount, nodePageUrl, UsageBar } from '../shared/index.js';
import { datanodeHealthOf, formatDatanodeState, usedSpaceRatio } from './health.js';

interface Column {
  readonly text: string;
  readonly number?: boolean;
  readonly by: (node: DatanodeStatus) => string | number;
}

const UNHEALTHY_FIRST = ['dead', 'slow', 'leaving', 'away', 'fine'];

const COLUMNS: readonly Column[] = [
  { text: 'Datanode', by: ({ hostName, name }) => `${hostName} ${name}` },
  { text: 'State', by: (node) => UNHEALTHY_FIRST.indexOf(datanodeHealthOf(node)) },
  { text: 'Rack', by: ({ rack }) => rack },
  { text: 'Disk usage', by: usedSpaceRatio },
  { text: 'Free', number: true, by: ({ remainingBytes }) => remainingBytes },
  { text: 'DFS used', number: true, by: ({ usedBytes }) => usedBytes },
  { text: 'Blocks', number: true, by: ({ blocks }) => blocks },
  { text: 'Transfers', number: true, by: ({ transfers }) => transfers },
  { text: 'Reads', number: true, by: ({ bytesReadPerSecond }) => bytesReadPerSecond ?? -1 },
  { text: 'Writes', number: true, by: ({ bytesWrittenPerSecond }) => bytesWrittenPerSecond ?? -1 },
];

interface TableProps {
  readonly nodes: readonly DatanodeStatus[];
  readonly nowMs: number;
  readonly chosen: ReadonlySet<string>;
  readonly choose: (names: ReadonlySet<string>) => void;
}

/** The table of datanodes, unhealthy ones first. */
export function DatanodeTable({ nodes, nowMs, chosen, choose }: TableProps) {
  const [order, setOrder] = useState({ column: 1, down: false });
  const by = COLUMNS[order.column]?.by as Column['by'];
  const sorted = nodes.toSorted((a, b) => compare(by(a), by(b)) || compare(a.hostName, b.hostName));
  if (order.down) sorted.reverse();
  const toggle = (name: string) => {
    const next = new Set(chosen);
    if (!next.delete(name)) next.add(name);
    choose(next);
  };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard
    <section class="wide-table node-table" tabIndex={0} aria-label="All datanodes">
      <table>
        <thead>
          <tr>
            <th scope="col">
              <input
                type="checkbox"
                aria-label="Select all"
                checked={nodes.length > 0 && nodes.every(({ name }) => chosen.has(name))}
                onChange={(event) => choose(new Set(event.currentTarget.checked ? nodes.map(({ name }) => name) : []))}
              />
            </th>
            {COLUMNS.map(({ text, number }, column) => {
              const active = order.column === column;
              return (
                <th
                  key={text}
                  scope="col"
                  class={number ? 'number' : undefined}
                  aria-sort={active ? (order.down ? 'descending' : 'ascending') : 'none'}
                >
                  <button type="button" onClick={() => setOrder({ column, down: active && !order.down })}>
                    {text}
                    {active && (order.down ? <ArrowDown size={12} /> : <ArrowUp size={12} />)}
                  </button>
                </th>
              );
            })}
          </tr>
        </thead>
        <tbody>
          {sorted.map((node) => (
            <NodeRow
              key={node.id}
              node={node}
              nowMs={nowMs}
              chosen={chosen.has(node.name)}
              toggle={() => toggle(node.name)}
            />
          ))}
        </tbody>
      </table>
    </section>
  );
}

interface RowProps {
  readonly node: DatanodeStatus;
  readonly nowMs: number;
  readonly chosen: boolean;
  readonly toggle: () => void;
}

function NodeRow({ node, nowMs, chosen, toggle }: RowProps) {
  const health = datanodeHealthOf(node);
  const ifLive = (value: number) => (node.state === 'dead' ? null : value);
  return (
    <tr class={health} aria-selected={chosen}>
      <td>
        <input type="checkbox" aria-label={`Select ${node.name}`} checked={chosen} onChange={toggle} />
      </td>
      <th scope="row">
        <a href={nodePageUrl(node.name)}>{node.hostName}</a>
        <span class="muted">:{node.name.slice(node.name.lastIndexOf(':') + 1)}</span>
      </th>
      <td class="health">{formatDatanodeState(node, nowMs)}</td>
      <td class="muted">{node.rack}</td>
      <td>
        {node.state === 'dead' ? (
          '–'
        ) : (
          <UsageBar share={usedSpaceRatio(node)} label="DFS and non-DFS usage, as a share of the capacity" />
        )}
      </td>
      <td class="number">{formatBytes(ifLive(node.remainingBytes))}</td>
      <td class="number">{formatBytes(ifLive(node.usedBytes))}</td>
      <td class="number">{formatCount(ifLive(node.blocks))}</td>
      <td class="number">{formatCount(ifLive(node.transfers))}</td>
      <td class="number">{rateText(node.bytesReadPerSecond)}</td>
      <td class="number">{rateText(node.bytesWrittenPerSecond)}</td>
    </tr>
  );
}

function rateText(bytes: number | null): string {
  return bytes === null ? '–' : `${formatBytes(bytes)}/s`;
}

function compare(a: string | number, b: string | number): number {
  if (typeof a === 'string') return a.localeCompare(String(b), 'en', { numeric: true });
  return a - Number(b);
}
