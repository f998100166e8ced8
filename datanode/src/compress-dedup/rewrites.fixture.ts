import assert from 'node:assert/strict';
import { RfsRewriteOutcomeProto as Outcome, RfsCodecProto } from '@rfs/protocol/messages';

import { type ReplicaStore, readFileRange } from '../store/index.js';
import { makeTestBlock, openTestReplicaForRead, seededBytes } from '../store/store.fixture.js';
import { deduplicateReplica } from './deduplicate.js';
import type { ReplicaRewriteContext } from './rewrite.js';
import { setReplicaCompression } from './set-compression.js';

/** Lines of text with one frame of random bytes among them. The last frame and the last chunk are not full. */
export const COMPRESSIBLE_TEST_DATA: Buffer = Buffer.from(
  Array.from({ length: 9000 }, (_, i) => `INFO request ${i} was served\n`).join(''),
);
COMPRESSIBLE_TEST_DATA.set(seededBytes(32_768), 65_536);

export function unthrottledRewriteContext(store: ReplicaStore): ReplicaRewriteContext {
  return { store, pace: {} };
}

export async function compressTestReplica(store: ReplicaStore, id: number): Promise<void> {
  assert.equal(
    await setReplicaCompression(unthrottledRewriteContext(store), makeTestBlock(id), RfsCodecProto.LZ4),
    Outcome.DONE,
  );
}

export async function decompressTestReplica(store: ReplicaStore, id: number): Promise<void> {
  assert.equal(
    await setReplicaCompression(unthrottledRewriteContext(store), makeTestBlock(id), RfsCodecProto.NONE),
    Outcome.DONE,
  );
}

export async function deduplicateTestReplica(store: ReplicaStore, id: number, source: number): Promise<void> {
  assert.equal(
    await deduplicateReplica(unthrottledRewriteContext(store), makeTestBlock(id), makeTestBlock(source)),
    Outcome.DONE,
  );
}

export function testReplicaDataPath(store: ReplicaStore, id: number): string {
  const { volume, blockId, generationStamp } = store.view(makeTestBlock(id).blockId)!;
  return store.pathsAt(volume, blockId, generationStamp).data;
}

/** Asserts that a reader gets `expected`, and what a check of the checksums says. */
export async function assertReplicaContent(
  store: ReplicaStore,
  id: number,
  expected: Buffer,
  verdict = 'good',
): Promise<void> {
  const replica = await openTestReplicaForRead(store, makeTestBlock(id), 0);
  try {
    assert.equal(replica.endBytes, expected.length);
    assert.ok(expected.equals(await readFileRange(replica.data, expected.length + 1, 0)), `the content of ${id}`);
    const check = {
      paths: await store.pathsOf(store.view(makeTestBlock(id).blockId)!),
      lengthBytes: expected.length,
      recorded: null,
    };
    assert.equal((await store.runJob('verify', check)).kind, verdict);
  } finally {
    await replica.close();
  }
}
