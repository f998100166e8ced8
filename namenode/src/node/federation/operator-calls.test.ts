import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RfsMoveKindProto, RfsMoveStateProto } from '@rfs/protocol/messages';
import type { TestNamenodeGroup } from '../group.fixture.js';
import { TestFederation } from './federation.fixture.js';

const TO_NS2 = { kind: RfsMoveKindProto.MOVE, path: '/a', nameservice: 'ns2' };

function withDirectory(): TestFederation {
  const federation = new TestFederation(2);
  federation.call('mkdirs', { src: '/a', masked: { perm: 0o755 }, createParent: false });
  return federation;
}

test('only a superuser changes the federation, and sees paths in its status', () => {
  const federation = withDirectory();
  assert.equal(federation.call('rfsMove', TO_NS2, { user: 'alice' }).refusal?.code, 'AccessControlException');
  federation.call('rfsMove', TO_NS2);
  federation.settle();
  const status = (user: string) => federation.call('rfsFederationStatus', {}, { user }).response;
  assert.deepEqual(status('root')?.mountPoints.at(-1), { path: '/a', owners: [{ nameservice: 'ns2', percent: 100 }] });
  assert.equal(status('alice')?.nameservices.length, 2);
  assert.doesNotMatch(JSON.stringify(status('alice')), /\/a/);
});

test('requests to move a subtree or to cancel a move are idempotent', () => {
  const federation = withDirectory();
  federation.move('/a', 'ns2');
  federation.settle();
  federation.down.add(federation.groups[1] as TestNamenodeGroup);
  const move = () => federation.call('rfsMove', { ...TO_NS2, nameservice: 'ns1' }, {}, federation.root).response?.id;
  const id = move() as number;
  assert.equal(move(), id);
  for (const attempt of [1, 2]) {
    assert.equal(
      federation.call('rfsCancelMove', { id }, {}, federation.root).refusal,
      undefined,
      `attempt ${attempt}`,
    );
  }
  const { moves = [], nameservices = [] } =
    federation.call('rfsFederationStatus', {}, {}, federation.root).response ?? {};
  assert.deepEqual(
    moves.map(({ state }) => state),
    [RfsMoveStateProto.DONE, RfsMoveStateProto.CANCELLED],
  );
  assert.match(nameservices[1]?.problem ?? '', /No leader responds/);
});
