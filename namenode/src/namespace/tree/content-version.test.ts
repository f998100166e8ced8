import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { type NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import { type AllocatedBlock, CommandKind, getFileBlocks } from '../index.js';
import {
  createEcConversionScenario,
  createEcHarness,
  getTestFileBlocks,
  writeTestFile,
} from '../ops/erasure-coding/striped.fixture.js';
import { CreateFlag } from '../ops/files/create.js';

const STALE = 'InvalidPathHandleException';

/** The current version of /f, or the code of the refusal. */
function locate({ machine }: NamespaceHarness, ifVersion?: string, allowsAppends = true): string | undefined {
  const found = getFileBlocks(machine.tree, testCallerOf('root'), '/f', 0, 1, ifVersion, allowsAppends);
  return isFailure(found) ? found.code : found.version;
}

function appendBlock(harness: NamespaceHarness, lengthBytes: number): void {
  const file = { path: '/f', fileId: 0, clientName: 'c' };
  const old = getTestFileBlocks(harness, '/f').last!;
  const previous = { blockId: old.id, stamp: old.stamp, lengthBytes: old.lengthBytes };
  const facts = { storages: [], lastBlock: previous, sufficientlyReplicated: true };
  harness.run('alice', CommandKind.APPEND, { ...file, ...facts, flags: CreateFlag.APPEND | CreateFlag.NEW_BLOCK });
  const block = harness.run('alice', CommandKind.ADD_BLOCK, {
    ...file,
    previous,
    minimal: [],
    targets: [],
  }) as AllocatedBlock;
  const last = { blockId: block.id, stamp: block.stamp, lengthBytes };
  assert.equal(harness.run('alice', CommandKind.COMPLETE, { ...file, last, minimal: [last] }), true);
}

test('a reader that allows appends is refused after a truncate, even if the file has grown again', () => {
  const harness = createEcHarness();
  writeTestFile(harness, '/f', [2048, 5]);
  const first = locate(harness);
  appendBlock(harness, 7);
  assert.match(locate(harness, first) ?? '', /^\d+\.2060\./);
  assert.equal(locate(harness, first, false), STALE);
  harness.run('alice', CommandKind.TRUNCATE, { path: '/f', newLengthBytes: 2048, clientName: 'c', storages: [] });
  assert.equal(locate(harness, first), STALE);
  appendBlock(harness, 100);
  for (const version of [first, 'no version']) assert.equal(locate(harness, version), STALE);
});

test('a reader that allows appends keeps its version through a conversion', () => {
  const { harness, swap } = createEcConversionScenario();
  const first = locate(harness);
  assert.ok(!isFailure(harness.run('root', CommandKind.SWAP_BLOCKS, swap)));
  assert.equal(locate(harness, first), first);
  appendBlock(harness, 7);
  assert.match(locate(harness, first) ?? '', /^\d+\.6251\./);
});
