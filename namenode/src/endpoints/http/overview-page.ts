import { formatBytes } from '@rfs/base/text';
import { adminStateNames } from './datanode-tables.js';
import type { DatanodeStatusSnapshot, NamenodeStatusSnapshot } from './namenode-view.js';
import { percentUsed } from './percents.js';

const STYLE =
  'body{font:14px/1.5 sans-serif;margin:2em;color:#222}h1{font-size:1.4em}h2{font-size:1.1em}' +
  'table{border-collapse:collapse}th,td{text-align:left;padding:.2em 1em .2em 0;border-bottom:1px solid #ddd}' +
  '.number{text-align:right}.warn{color:#b00}';

/** The human-readable overview, as one self-contained HTML page. */
export function overviewPage(from: NamenodeStatusSnapshot): string {
  const title = `rfs namenode ${from.hostAndPort}`;
  const body = [
    `<h1>${escaped(title)}</h1>`,
    from.safeMode === undefined ? '' : `<p class="warn">Safe mode is ON. ${escaped(from.safeMode)}</p>`,
    overview(from),
    '<h2>Datanodes</h2>',
    datanodeTable(from.datanodes),
    '<p><a href="/metrics">Metrics</a> &middot; <a href="/jmx">JMX</a> &middot; <a href="/health">Health</a></p>',
  ];
  return (
    `<!DOCTYPE html><html lang="en"><head><meta charset="utf-8"><title>${escaped(title)}</title>` +
    `<style>${STYLE}</style></head><body>${body.join('\n')}</body></html>\n`
  );
}

function overview(from: NamenodeStatusSnapshot): string {
  const { stats, filesystem } = from;
  const share = percentUsed(stats.usedBytes, stats.capacityBytes).toFixed(2);
  const checked = (count: number): string =>
    from.hasCheckedAllBlocks ? String(count) : 'currently unknown on this namenode';
  const rows: readonly (readonly [string, string])[] = [
    ['Role', from.role],
    ['Started', new Date(from.startedMs).toISOString()],
    ['Version', from.version],
    ['Cluster', filesystem?.clusterId ?? 'not created yet'],
    ['Block pool', filesystem?.blockPoolId ?? 'not created yet'],
    ['Applied index', String(from.appliedIndex)],
    ['Files and directories', String(from.inodes)],
    ['Open files', String(from.openFiles)],
    ['Blocks', String(stats.blocks)],
    ['Capacity', formatBytes(stats.capacityBytes)],
    ['Used', `${formatBytes(stats.usedBytes)} (${share}%)`],
    ['Remaining', formatBytes(stats.remainingBytes)],
    ['Non-DFS used', formatBytes(stats.nonDfsUsedBytes)],
    ['Missing blocks', checked(stats.missingBlocks)],
    ['Under-replicated blocks', checked(stats.lowRedundancyBlocks)],
    ['Corrupt replicas', String(stats.corruptReplicaBlocks)],
    ['Deletions pending', String(stats.pendingDeletionBlocks)],
  ];
  return `<table>${rows.map(([name, value]) => `<tr><th>${name}</th><td>${escaped(value)}</td></tr>`).join('')}</table>`;
}

const COLUMNS = ['Host', 'Rack', 'State', 'Last contact', 'Blocks', 'Capacity', 'Used', 'Remaining', 'Failed volumes'];

function datanodeTable(datanodes: readonly DatanodeStatusSnapshot[]): string {
  if (datanodes.length === 0) return '<p>None has registered.</p>';
  const head = COLUMNS.map((name) => `<th>${name}</th>`).join('');
  return `<table><tr>${head}</tr>${datanodes.map(datanodeRow).join('')}</table>`;
}

function datanodeRow(node: DatanodeStatusSnapshot): string {
  const condition = node.alive ? (node.stale ? 'stale' : 'live') : 'dead';
  const cells = [
    `${node.hostName}:${node.xferPort}`,
    node.rack,
    `${condition}, ${adminStateNames[node.adminState]}`,
    `${Math.trunc(node.lastContactMs / 1000)} s ago`,
    String(node.blocks),
    formatBytes(node.capacityBytes),
    formatBytes(node.usedBytes),
    formatBytes(node.remainingBytes),
    String(node.failedVolumes),
  ].map((text, column) => `<td${column > 3 ? ' class="number"' : ''}>${escaped(text)}</td>`);
  return `<tr${node.alive ? '' : ' class="warn"'}>${cells.join('')}</tr>`;
}

/** Names come from datanodes and from the configuration, so they must not be interpreted as HTML. */
function escaped(text: string): string {
  return text.replace(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`);
}
