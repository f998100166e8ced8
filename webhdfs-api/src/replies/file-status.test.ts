import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HdfsFileStatusProto } from '@rfs/protocol/messages';
import { fileStatusJson } from './file-status.js';

test('a status spells out a built-in erasure coding policy, which the namenode names only by its id', () => {
  const status = { path: new Uint8Array(), permission: { perm: 0o755 }, ecPolicy: { id: 1 } } as HdfsFileStatusProto;
  const { ecPolicy, ecPolicyObj } = fileStatusJson(status);
  assert.equal(ecPolicy, 'RS-6-3-1024k');
  const units = { numDataUnits: 6, numParityUnits: 3, cellSize: 1_048_576 };
  assert.deepEqual(ecPolicyObj, { name: ecPolicy, id: 1, codecName: 'rs', ...units, extraOptions: new Map() });
});
