import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { TestNamenodeGroup } from '../../node/group.fixture.js';

const PATH = '/d/.snapshot/s';
/** In the order of S3's keys, `m.x/` comes before `m/`. */
const NAMES = ['c', 'm', 'm.x', 'x'];

test('every listing of a snapshot passes long runs of later entries, and promises more only if an entry follows', () => {
  const node = new TestNamenodeGroup().node(1);
  const must = <M extends ClientMethod>(method: M, request: RequestOf<M>, user = 'root'): ResponseOf<M> => {
    const { response, refusal } = node.call(method, request, { user });
    assert.equal(refusal?.message, undefined);
    return response as ResponseOf<M>;
  };
  const mkdirs = (name: string, perm = 0o755) =>
    must('mkdirs', { src: `/d/${name}`, masked: { perm }, createParent: true });
  for (const name of NAMES) mkdirs(name, name === 'x' ? 0o700 : 0o755);
  must('allowSnapshot', { snapshotRoot: '/d' });
  must('createSnapshot', { snapshotRoot: '/d', snapshotName: 's' });
  for (const prefix of ['a', 'm-', 'n', 'z']) for (let i = 0; i < 1100; i++) mkdirs(`${prefix}${i}`);
  const text = ({ path }: { readonly path: Uint8Array }): string => Buffer.from(path).toString();

  const { dirList } = must('getListing', { src: PATH, startAfter: new Uint8Array(0), needLocation: false });
  assert.deepEqual([dirList!.partialListing.map(text), dirList!.remainingEntries], [NAMES, 0]);

  const batch = must('getBatchedListing', { paths: [PATH, PATH], startAfter: new Uint8Array(0), needLocation: false });
  assert.deepEqual(batch.listings[0]!.partialListing.map(text), NAMES);
  const last = must('getBatchedListing', { paths: [PATH], startAfter: new Uint8Array(0), needLocation: true });
  assert.deepEqual([last.listings[0]!.partialListing.map(text), last.hasMore], [NAMES, false]);

  const keys = ['c', 'm.x', 'm', 'x'];
  for (let limit = 1; limit <= keys.length + 1; limit++) {
    const range = { query: { xattrNames: [] }, prefix: '', from: '', limit };
    const { entries, hasMore } = must('rfsListEntries', { src: PATH, range }).page!;
    assert.deepEqual([entries.map(({ name }) => name), hasMore], [keys.slice(0, limit), limit < keys.length]);
  }

  // The page is full before the pauses, and only later entries follow it.
  for (let i = 0; i < 100; i++) mkdirs(`c/${i}`);
  must('createSnapshot', { snapshotRoot: '/d', snapshotName: 't' });
  for (let i = 0; i < 1100; i++) mkdirs(`c/later${i}`);
  const full = must('getListing', { src: '/d/.snapshot/t/c', startAfter: new Uint8Array(0), needLocation: false });
  assert.deepEqual([full.dirList!.partialListing.length, full.dirList!.remainingEntries], [100, 0]);

  assert.match(node.call('getContentSummary', { path: PATH }).refusal?.message ?? '', /Permission denied.*\/x"/);
});
