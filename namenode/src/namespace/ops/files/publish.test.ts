import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { RfsPublishModeProto as Mode } from '@rfs/protocol/messages';
import type { PublishCommand } from '../../../generated/command.js';
import { type NamespaceHarness, type TestUserName, testCallerOf } from '../../harness.fixture.js';
import {
  type AllocatedBlock,
  CommandKind,
  type FileBlocks,
  type FileStatus,
  getFileBlocks,
  getXAttrs,
  liveOrSnapshotTreeAt,
  type PublishFileResult,
} from '../../index.js';
import {
  createEcHarness,
  getTestFileBlocks,
  rootSpaceConsumed,
  TEST_EC_POLICY_NAME,
  TEST_FILE_CREATE_OPTIONS,
  writeTestFile,
} from '../erasure-coding/striped.fixture.js';

/** Alice writes one block of 10 bytes to /d/staged, and leaves it open. Returns the command that publishes it as /d/f. */
function stage(harness: NamespaceHarness, create: object = {}): PublishCommand {
  const path = '/d/staged';
  const { id: fileId } = harness.run('alice', CommandKind.CREATE, {
    ...TEST_FILE_CREATE_OPTIONS,
    path,
    ...create,
  }) as FileStatus;
  const file = { path, fileId, clientName: 'c' };
  const block = harness.run('alice', CommandKind.ADD_BLOCK, { ...file, minimal: [], targets: [] }) as AllocatedBlock;
  const last = { blockId: block.id, stamp: block.stamp, lengthBytes: 10 };
  return { ...file, last, minimal: [last], xattrs: [], maxXAttrs: 32, target: '/d/f', mode: Mode.REPLACE_CONTENT };
}

/** The new content version, or the code of the refusal. */
function publish(harness: NamespaceHarness, command: PublishCommand, user: TestUserName = 'alice'): string | undefined {
  const result = harness.run(user, CommandKind.PUBLISH, command) as PublishFileResult;
  return isFailure(result) ? result.code : (result.refusal?.code ?? result.version);
}

function blockIds({ machine }: NamespaceHarness, path: string): number[] {
  const found = getFileBlocks(
    liveOrSnapshotTreeAt(machine.tree, path),
    testCallerOf('root'),
    path,
    0,
    1e9,
  ) as FileBlocks;
  return found.blocks.map(({ id }) => id);
}

test('one publish command closes a staged file, sets its attributes and renames it', () => {
  const harness = createEcHarness();
  const command = { ...stage(harness), mode: Mode.CREATE_NEW, xattrs: [{ name: 'a', value: Uint8Array.of(1) }] };
  assert.equal(publish(harness, { ...command, minimal: [] }), undefined, 'the block has no replica yet');
  assert.equal(publish(harness, command), `${command.fileId}.10.${command.last?.blockId}.${command.last?.stamp}`);
  const xattrs = getXAttrs(harness.machine.tree, testCallerOf('alice'), '/d/f', []) as readonly { name: string }[];
  assert.deepEqual(
    xattrs.map(({ name }) => name),
    ['a'],
  );
  assert.equal(publish(harness, command), 'FileNotFoundException', 'the staged file is gone');
});

test('after a refusal the target is unchanged, and the closed file can be published again', () => {
  const harness = createEcHarness();
  const old = writeTestFile(harness, '/d/f', [5]);
  const command = stage(harness);
  assert.equal(publish(harness, { ...command, mode: Mode.CREATE_NEW }), 'FileAlreadyExistsException');
  assert.equal(publish(harness, { ...command, ifVersion: '1' }), 'InvalidPathHandleException');
  assert.deepEqual(blockIds(harness, '/d/f'), old);
  publish(harness, { ...command, clientName: '', last: undefined, mode: Mode.REPLACE_FILE });
  assert.equal(getTestFileBlocks(harness, '/d/f').file.id, command.fileId);
});

test('publishing new content to a file keeps the inode, and a snapshot keeps the old content', () => {
  const harness = createEcHarness();
  const old = writeTestFile(harness, '/d/f', [2048, 5]);
  const { id } = getTestFileBlocks(harness, '/d/f').file;
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/d' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 's' });
  const command = stage(harness);
  assert.match(publish(harness, command) ?? '', new RegExp(`^${id}\\.10\\.`));
  assert.deepEqual(blockIds(harness, '/d/f'), [command.last?.blockId]);
  assert.deepEqual(blockIds(harness, '/d/.snapshot/s/f'), old);
  assert.equal(rootSpaceConsumed(harness), 3 * (2048 + 5 + 10));

  const caught = stage(harness);
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 't' });
  assert.equal(publish(harness, caught), 'SnapshotException');
});

test('publishing content needs permission to read and delete the source file, and to write the target', () => {
  const harness = createEcHarness();
  writeTestFile(harness, '/d/f', [5]);
  const command = stage(harness, { mode: 0o600 });
  publish(harness, { ...command, mode: Mode.CREATE_NEW });
  const chmod = (path: string, mode: number) => harness.run('root', CommandKind.SET_PERMISSION, { path, mode });
  const rights = [
    ['/d', 0o777, 0o755],
    ['/d/f', 0o666, 0o644],
    ['/d/staged', 0o644, 0o600],
  ] as const;
  for (const [missing] of rights) {
    for (const [path, open, closed] of rights) chmod(path, path === missing ? closed : open);
    assert.equal(publish(harness, command, 'carol'), 'AccessControlException', missing);
  }
});

test('publishing is refused for content with another block layout, and for a target that is being written', () => {
  const harness = createEcHarness();
  writeTestFile(harness, '/d/f', [5]);
  for (const create of [{ replication: 1 }, { ecPolicyName: TEST_EC_POLICY_NAME }, { blockSizeBytes: 4096 }]) {
    assert.equal(publish(harness, stage(harness, { ...create, flags: 3 })), 'HadoopIllegalArgumentException');
  }
  harness.run('alice', CommandKind.CREATE, { ...TEST_FILE_CREATE_OPTIONS, path: '/d/f', flags: 3 });
  assert.equal(publish(harness, stage(harness, { flags: 3 })), 'AlreadyBeingCreatedException');
});

test('a file of a known length needs no quota for a whole block, and gets its block size when it is published', () => {
  const harness = createEcHarness();
  const blockSizeBytes = 2 ** 27;
  const command = stage(harness, { blockSizeBytes, lengthBytes: 10 });
  assert.equal(rootSpaceConsumed(harness), 3 * 65_536);
  publish(harness, { ...command, blockSizeBytes, mode: Mode.CREATE_NEW });
  assert.equal(getTestFileBlocks(harness, '/d/f').file.blockSizeBytes, blockSizeBytes);
  assert.equal(rootSpaceConsumed(harness), 30);
});
