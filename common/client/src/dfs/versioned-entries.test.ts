import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { refusalError } from '@rfs/protocol/exceptions';
import type { NamenodeCalls } from '../namenodes/index.js';
import { DfsVersionedEntries } from './versioned-entries.js';

test("with Apache's namenode, an rfs-only call fails only for existing paths, and is attempted only once a minute", async () => {
  let refusals = 0;
  const call = async (method: string, { src }: { src: string }) => {
    if (!method.startsWith('rfs')) return src === '/exists' ? { fs: {}, dirList: {} } : {};
    refusals++;
    throw refusalError('RpcNoSuchMethodException', 'Unknown method');
  };
  const apache = { call } as unknown as NamenodeCalls;
  const clock = new VirtualClock();
  const entries = new DfsVersionedEntries(apache, clock);
  const range = { query: { xattrNames: [] }, prefix: '', from: '', limit: 1 };
  assert.equal(await entries.get('/missing'), undefined);
  assert.equal(await entries.page('/missing', range), undefined);
  await assert.rejects(entries.get('/exists'), /no content versions/);
  await assert.rejects(entries.page('/exists', range), /no content versions/);
  assert.equal(await new DfsVersionedEntries(apache, clock, entries).isInMirrorTarget('/exists'), false);
  assert.equal(refusals, 1);
  clock.advance(60_000);
  await entries.get('/missing');
  assert.equal(refusals, 2);
});
