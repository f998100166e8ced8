import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checksumsOf } from '../content/chunk-checksums.js';
import { block, bytes, Fixture, FORMAT, stamp, TARGET, Writer } from '../store.fixture.js';
import { recoverRbw } from './append-and-pipeline-recovery.js';
import { convertTemporaryToRbw, createTemporary } from './creating.js';

test('a replica that joins a pipeline is reported before it is finalized, and again with its new stamp', async (t) => {
  const fixture = await new Fixture(1).start();
  t.after(() => fixture.end());
  const { store, heard } = fixture;
  const copier = new Writer(store.files);
  await createTemporary(store, block(1), TARGET, copier);
  await copier.write(bytes(700), checksumsOf(FORMAT, bytes(700)));
  await copier.stop();
  assert.deepEqual([...heard], []);
  await convertTemporaryToRbw(store, copier.replica);
  assert.deepEqual([...heard], ['receiving 1']);
  await recoverRbw(store, block(1), stamp(1002), 700, 700, new Writer(store.files));
  assert.deepEqual(heard, ['receiving 1', 'receiving 1']);
});
