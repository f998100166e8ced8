import type { FederationStatus, NameserviceStatus, SubtreeMove } from '../../page/api/index.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './numbers.js';

/** Three nameservices, of which one is too busy and one has lost a member. */
export function mockFederation(nowMs: number): FederationStatus {
  const move = (id: number, agoMs: number, path: string, more: Partial<SubtreeMove>): SubtreeMove => ({
    id,
    kind: 'move',
    path,
    user: 'alice',
    targets: ['ns2'],
    state: 'done',
    acceptedMs: nowMs - agoMs,
    endedMs: nowMs - agoMs + 19 * MINUTE_MS,
    entries: 41_200_311,
    expectedEntries: null,
    frozenMs: 38,
    problem: null,
    ...more,
  });
  const whole = (nameservice: string) => [{ nameservice, percent: 100 }];
  return {
    problem: null,
    hasPaths: true,
    nameservices: [
      nameservice('ns1', 34_100, 88_400_000, ['/logs', '/logs/web', '/tmp/spark']),
      nameservice('ns2', 18_900, 79_100_000, ['/warehouse', '/warehouse/orders']),
      nameservice('ns3', 4200, 48_400_000, ['/user', '/models']),
    ],
    mountPoints: [
      { path: '/', owners: whole('ns1') },
      { path: '/user', owners: [25, 50, 25].map((percent, at) => ({ nameservice: `ns${at + 1}`, percent })) },
      { path: '/warehouse', owners: whole('ns2') },
    ],
    moves: [
      move(4, 9 * DAY_MS, '/warehouse', {}),
      move(9, 2 * DAY_MS, '/user', { kind: 'spread', targets: ['ns2', 'ns3'], user: 'the controller' }),
      move(14, HOUR_MS, '/finance', { state: 'failed', problem: '/finance/ledger is snapshottable' }),
      move(17, MINUTE_MS, '/models', {
        state: 'running',
        targets: ['ns3'],
        endedMs: null,
        entries: 2_100_000,
        expectedEntries: 5_600_000,
      }),
    ],
    controller: {
      acts: 'never',
      maxCalls: 30_000,
      maxEntries: 100_000_000,
      spares: ['spare1'],
      advice: [
        {
          id: '5b1c09e2',
          action: 'Replace ns3-namenode3 of ns3 with a spare.',
          reason: 'ns3-namenode3 has not responded for 840 s.',
          canBeFollowed: true,
        },
      ],
    },
  };
}

function nameservice(name: string, calls: number, entries: number, paths: readonly string[]): NameserviceStatus {
  return {
    name,
    problem: null,
    load: { calls, changes: calls / 7, entries, blocks: Math.round(1.2 * entries), missingBlocks: 0, safeMode: false },
    members: [1, 2, 3].map((number) => ({
      name: `${name}-namenode${number}`,
      role: number === 1 ? 'leader' : 'follower',
      url: `http://${name}-namenode${number}:9870`,
      deadMs: name === 'ns3' && number === 3 ? 14 * MINUTE_MS : null,
      cpu: calls / 40_000 / number,
    })),
    subtrees: paths.map((path, at) => ({ path, calls: calls / (2 + at), entries: Math.round(entries / (2 + at)) })),
  };
}
