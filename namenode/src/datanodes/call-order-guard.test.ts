import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DatanodeRegistrationProto } from '@rfs/protocol/messages';
import { DatanodeCallOrderGuard } from './call-order-guard.js';

function setUp(rfsRelease: string | undefined) {
  const order = new DatanodeCallOrderGuard();
  const registration = { datanodeID: { datanodeUuid: 'dn' }, rfsRelease } as DatanodeRegistrationProto;
  const origin = (process: number, callId: number) => ({ clientId: Uint8Array.of(process), callId, clientAddress: '' });
  return {
    registers: (process: number, callId: number) =>
      order.register(registration, origin(process, callId), () => true) === true,
    admits: (process: number, callId: number) => order.admit(registration, origin(process, callId)) === undefined,
  };
}

test('an out-of-order datanode call or registration is refused, also when call IDs wrap around', () => {
  const { registers, admits } = setUp('1.0');
  assert.ok(registers(1, 2 ** 31 - 3));
  assert.ok(admits(1, 1));
  assert.ok(!admits(1, 2 ** 31 - 1));
  assert.ok(!registers(1, 0));
  assert.ok(admits(1, 2));
});

test('calls are accepted only from the most recently registered process of a datanode', () => {
  const { registers, admits } = setUp('1.0');
  assert.ok(registers(1, 100) && registers(2, 0));
  assert.ok(!admits(1, 101));
  assert.ok(admits(2, 1));
});

test("the calls of Apache's datanodes are admitted in any order", () => {
  const { registers, admits } = setUp(undefined);
  assert.ok(registers(1, 5) && admits(2, 1));
});
