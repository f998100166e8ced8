import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findBottleneck } from './bottleneck.js';
import type { ClusterResourceUsage, ProcessUsageSample } from './resource-usage.js';

const IDLE = { 'main thread': 0.1, cores: 0.2, disk: 0.1, network: 0.1 };
type Shares = Partial<Record<ProcessUsageSample['times'][number]['resource'], number | undefined>>;

/** The limit of a measure of `tookMs`, between readings that are 10 s apart. */
function limitOf(shares: Partial<Record<ProcessUsageSample['role'], Shares>>, gaps: string[] = [], tookMs = 10_000) {
  const at = (seconds: number): ClusterResourceUsage => ({
    gaps,
    readings: (['client', 'namenode', 'datanode'] as const).map((role) => ({
      ...{ role, name: role, isLocal: role === 'client', atMs: seconds * 1000 },
      times: Object.entries({ ...IDLE, ...shares[role] }).flatMap(([resource, share]) =>
        share === undefined ? [] : [{ resource: resource as 'cores', device: '', seconds: 100 + share * seconds }],
      ),
    })),
  });
  return findBottleneck(at(5), at(15), tookMs);
}

test('a saturated resource is reported as the bottleneck, also if others are not measured', () => {
  for (const [expected, shares] of [
    ['client CPU', { client: { 'main thread': 0.9 } }],
    ['namenode main thread', { namenode: { 'main thread': 0.9 } }],
    ['datanode main thread', { datanode: { 'main thread': 0.9 } }],
    ['datanode workers', { datanode: { worker: 0.95, disk: 0.9 } }],
    ['disk', { namenode: { disk: 1 } }],
    ['network', { client: { network: 0.94 } }],
    ['cores', { datanode: { worker: 1, cores: 0.9 } }],
  ] as const) {
    assert.equal(limitOf(shares, ['a gap']).resource, expected);
  }
  assert.equal(limitOf({ namenode: { disk: 0.97 } }).reason, 'disk of namenode: 97 % busy');
});

test('latency is reported as the bottleneck only if every resource was measured', () => {
  assert.equal(limitOf({}).resource, 'latency');
  for (const [{ resource, reason }, expected] of [
    [limitOf({}, ['a gap']), /^a gap, and no measured resource/],
    [limitOf({ datanode: { network: undefined } }), /^datanode reports no metric for its network/],
    [limitOf({ datanode: { 'main thread': -1 } }), /^datanode has restarted/],
    [limitOf({}, [], 5000), /too short/],
  ] as const) {
    assert.equal(resource, 'unknown');
    assert.match(reason, expected);
  }
});
