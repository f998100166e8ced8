import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Intent, type MountTable, type Participation } from '../../../generated/mounts.js';
import { FederationState } from '../../mounts/federation.js';
import { fullHashRange } from '../../mounts/hash-ranges.js';
import { assertFederationInvariants } from './invariants.js';

const OWN = { first: 0, end: 100, owner: 0 };
const FOREIGN = { ...fullHashRange(1), first: 100 };
const TABLE: MountTable = {
  epoch: 5,
  nameservices: ['ns1', 'ns2'].map((name) => ({ name, members: [] })),
  directories: [{ id: 1, parent: 0, name: '', ranges: [OWN, FOREIGN] }],
  moves: [],
};

function check(participation: Partial<Participation>): void {
  assertFederationInvariants(
    new FederationState(TABLE, { ...FederationState.empty('ns1').participation, ...participation }),
  );
}

function importOf(procedureId: number, first: number, end: number): Participation['imports'][number] {
  const top = { directory: 1, range: { first, end, owner: 0 } };
  return { procedureId, top, looseId: 9, nextPage: 0, totals: new Uint8Array(0) };
}

test('rows that are imported or evicted are foreign, and belong to one import or eviction', () => {
  const evictions = [{ top: importOf(0, 200, 300).top }];
  check({ imports: [importOf(1, 100, 200)], evictions });
  assert.throws(() => check({ imports: [importOf(1, 99, 200)] }), /imports or evicts its own entries of \//);
  assert.throws(() => check({ evictions: [{ top: { directory: 1, range: OWN } }] }), /its own entries/);
  assert.throws(() => check({ imports: [importOf(1, 100, 201)], evictions }), /entries of \/ twice/);
  assert.throws(() => check({ imports: [importOf(1, 100, 200), importOf(1, 200, 300)] }), /two imports/);
});

test('a procedure is not prepared beyond its epoch', () => {
  const preparedIn = (epoch: number) => ({
    prepared: { command: { procedureId: 1, epoch, intent: Intent.SHARE, directories: [] }, frozen: ['/a'] },
  });
  check(preparedIn(5));
  assert.throws(() => check(preparedIn(4)), /still prepared/);
});
