import assert from 'node:assert/strict';
import { isFailure } from '@rfs/base/failure';
import type { LoggedBlock } from '../../../generated/command.js';
import { NamespaceHarness, testCallerOf } from '../../harness.fixture.js';
import { type AllocatedBlock, CommandKind, type FileBlocks, getFileBlocks, getQuotaUsage } from '../../index.js';

export const TEST_EC_POLICY_NAME = 'RS-3-2-1k';
/** A block has two cells, so a group has 6,144 bytes. */
export const TEST_FILE_CREATE_OPTIONS = {
  mode: 0o644,
  clientName: 'c',
  flags: 1,
  createParent: true,
  replication: 3,
  blockSizeBytes: 2048,
};
export const RS_3_2 = { id: 0, name: '', codec: 'rs', dataUnits: 3, parityUnits: 2, cellSizeBytes: 1024 };

/** A filesystem whose directory /ec has POLICY. */
export function createEcHarness(): NamespaceHarness {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.ADD_EC_POLICIES, { policies: [RS_3_2] });
  harness.run('root', CommandKind.SET_EC_POLICY_STATE, { name: TEST_EC_POLICY_NAME, state: 2 });
  harness.run('alice', CommandKind.MKDIRS, { path: '/ec', mode: 0o755 });
  assert.equal(harness.run('alice', CommandKind.SET_EC_POLICY, { path: '/ec', name: TEST_EC_POLICY_NAME }), true);
  return harness;
}

/** Writes and closes a file with blocks of these lengths. Returns their ids. */
export function writeTestFile(
  harness: NamespaceHarness,
  path: string,
  lengths: readonly number[],
  ecPolicyName?: string,
): number[] {
  assert.ok(!isFailure(harness.run('alice', CommandKind.CREATE, { ...TEST_FILE_CREATE_OPTIONS, path, ecPolicyName })));
  const file = { path, fileId: 0, clientName: 'c' };
  let minimal: LoggedBlock[] = [];
  const ids = lengths.map((lengthBytes) => {
    const command = { ...file, previous: minimal[0], minimal, targets: [] };
    const { id, stamp } = harness.run('alice', CommandKind.ADD_BLOCK, command) as AllocatedBlock;
    minimal = [{ blockId: id, stamp, lengthBytes }];
    return id;
  });
  assert.equal(harness.run('alice', CommandKind.COMPLETE, { ...file, last: minimal[0], minimal }), true);
  return ids;
}

/** The bytes that a space quota at the root would count. */
export function rootSpaceConsumed({ machine: { tree } }: NamespaceHarness): number {
  return (getQuotaUsage(tree, tree.store, testCallerOf('root'), '/') as { spaceBytes: number }).spaceBytes;
}

export const getTestFileBlocks = ({ machine }: NamespaceHarness, path: string, offset = 0, length = 1e9) =>
  getFileBlocks(machine.tree, testCallerOf('root'), path, offset, length) as FileBlocks;

/** A replicated file /f of four blocks, a striped copy of two groups, and the command that swaps them. */
export function createEcConversionScenario(copyLengths = [6144, 100]) {
  const harness = createEcHarness();
  const replicas = writeTestFile(harness, '/f', [2048, 2048, 2048, 100]);
  const { file, last } = getTestFileBlocks(harness, '/f');
  const copy = `/system/conversions/${file.id}.1`;
  const groups = writeTestFile(harness, copy, copyLengths, TEST_EC_POLICY_NAME);
  const swap = {
    fileId: file.id,
    last: { blockId: last!.id, stamp: last!.stamp },
    copyId: getTestFileBlocks(harness, copy).file.id,
  };
  return { harness, replicas, groups, file, copy, swap };
}
