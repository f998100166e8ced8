import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { TIERING_RULE_XATTR } from '@rfs/protocol/attributes';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { NamespaceHarness } from './harness.fixture.js';
import { CommandKind, startMigrationTrial } from './index.js';
import { RS_3_2, TEST_FILE_CREATE_OPTIONS } from './ops/erasure-coding/striped.fixture.js';

const POLICY = 'RS-6-3-1024k';
const ALL_NVDIMM = 14;

/** The names of the changes that are refused because of the layout. */
function refused(harness: NamespaceHarness): string[] {
  const rule = (fields: object) => {
    const value = Buffer.from(JSON.stringify({ afterMs: 1, ...fields }));
    return harness.run('root', CommandKind.SET_XATTR, { path: '/d', ...TIERING_RULE_XATTR, value, flags: 3, limit: 9 });
  };
  const responses = {
    'add a coding policy': harness.run('root', CommandKind.ADD_EC_POLICIES, { policies: [RS_3_2] }),
    'enable a coding policy': harness.run('root', CommandKind.SET_EC_POLICY_STATE, { name: POLICY, state: 2 }),
    'set a coding policy': harness.run('root', CommandKind.SET_EC_POLICY, { path: '/d', name: POLICY }),
    'create a coded file': harness.run('root', CommandKind.CREATE, {
      ...TEST_FILE_CREATE_OPTIONS,
      path: '/f',
      blockSizeBytes: 1 << 20,
      ecPolicyName: POLICY,
    }),
    'convert by a rule': rule({ ecPolicy: POLICY }),
    'set NVDIMM': harness.run('root', CommandKind.SET_STORAGE_POLICY, { path: '/d', policyId: ALL_NVDIMM }),
    'create on NVDIMM': harness.run('root', CommandKind.CREATE, {
      ...TEST_FILE_CREATE_OPTIONS,
      path: '/g',
      storagePolicy: ALL_NVDIMM,
    }),
    'move to NVDIMM by a rule': rule({ storagePolicy: 'ALL_NVDIMM' }),
    'limit NVDIMM': harness.run('root', CommandKind.SET_QUOTA, {
      path: '/d',
      spaceQuotaBytes: 9,
      storageType: StorageTypeProto.NVDIMM,
    }),
    'set COLD': harness.run('root', CommandKind.SET_STORAGE_POLICY, { path: '/d', policyId: 2 }),
  };
  return Object.entries(responses).flatMap(([name, response]) => {
    if (isFailure(response)) assert.match(response.message, /trial period.*layout -6/);
    return isFailure(response) ? [name] : [];
  });
}

function onTrial(layout: number): NamespaceHarness {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.MKDIRS, { path: '/d', mode: 0o755 });
  harness.store.write((writer) => startMigrationTrial(writer, 1, 0, layout));
  return harness;
}

test('until it is finalized, a trial migration refuses what the original Hadoop version could not represent', () => {
  const nvdimm = ['set NVDIMM', 'create on NVDIMM', 'move to NVDIMM by a rule', 'limit NVDIMM'];
  const coding = [
    'add a coding policy',
    'enable a coding policy',
    'set a coding policy',
    'create a coded file',
    'convert by a rule',
  ];
  assert.deepEqual(refused(onTrial(-67)), []);
  assert.deepEqual(refused(onTrial(-66)), nvdimm);
  const hadoop2 = onTrial(-63);
  assert.deepEqual(refused(hadoop2), [...coding, ...nvdimm]);
  hadoop2.run('root', CommandKind.FINALIZE_TRIAL, {});
  assert.deepEqual(refused(hadoop2), []);
});
