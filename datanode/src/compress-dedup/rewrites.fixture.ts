import assert from 'node:assert/strict';
import { RfsRewriteOutcomeProto as Outcome, RfsCodecProto } from '@rfs/protocol/messages';

import { type ReplicaStore, readBytes } from '../store/index.js';
import { block, bytes, openForRead } from '../store/store.fixture.js';
import type { RewriteContext } from './rewrite.js';
import { setCodec } from './set-codec.js';
import { shareReplica } from './share.js';

/** Lines of text with one frame of random bytes among them. The last frame and the last chunk are not full. */
export const TEXT: Buffer = Buffer.from(
  Array.from({ length: 9000 }, (_, i) => `INFO request ${i} was served\n`).join(''),
);
TEXT.set(bytes(32_768), 65_536);

export function unpaced(store: ReplicaStore): RewriteContext {
  return { store, pace: {} };
}

export async function compress(store: ReplicaStore, id: number): Promise<void> {
  assert.equal(await setCodec(unpaced(store), block(id), RfsCodecProto.LZ4), Outcome.DONE);
}

export async function decompress(store: ReplicaStore, id: number): Promise<void> {
  assert.equal(await setCodec(unpaced(store), block(id), RfsCodecProto.NONE), Outcome.DONE);
}

export async function share(store: ReplicaStore, id: number, source: number): Promise<void> {
  assert.equal(await shareReplica(unpaced(store), block(id), block(source)), Outcome.DONE);
}

export function dataPath(store: ReplicaStore, id: number): string {
  const { volume, blockId, generationStamp } = store.view(block(id).blockId)!;
  return store.pathsAt(volume, blockId, generationStamp).data;
}

/** Asserts that a reader gets `expected`, and what a check of the checksums says. */
export async function assertContent(
  store: ReplicaStore,
  id: number,
  expected: Buffer,
  verdict = 'good',
): Promise<void> {
  const replica = await openForRead(store, block(id), 0);
  try {
    assert.equal(replica.endBytes, expected.length);
    assert.ok(expected.equals(await readBytes(replica.data, expected.length + 1, 0)), `the content of ${id}`);
    const check = {
      paths: await store.pathsOf(store.view(block(id).blockId)!),
      lengthBytes: expected.length,
      recorded: null,
    };
    assert.equal((await store.runJob('verify', check)).kind, verdict);
  } finally {
    await replica.close();
  }
}
