import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DatanodeRegistrationProto } from '@rfs/protocol/messages';
import { DatanodeCallOrderGuard } from './call-order-guard.js';

function setUp(rfsRelease: string | undefined) {
  const order = new DatanodeCallOrderGuard();
  const registration = { datanodeID: { datanodeUuid: 'dn' }, rfsRelease } as DatanodeRegistrationProto;
  const origin = (process: number, callId: number) => ({ clientId: Uint8Array.of(process), callId, clientAddress: '' });
  return {
    order,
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

test('the record of an address is dropped only after no datanode has had the address for half an hour', () => {
  const { order, registers, admits } = setUp('1.0');
  assert.ok(registers(1, 5));
  const isRecordedAfter = (minutes: number, hasDatanode: boolean): boolean => {
    order.forgetUnused(() => hasDatanode, minutes * 60_000);
    return !admits(1, 4);
  };
  assert.ok(isRecordedAfter(0, false) && isRecordedAfter(30, true) && isRecordedAfter(60, false));
  assert.ok(isRecordedAfter(89, false));
  assert.ok(!isRecordedAfter(90, false));
});
