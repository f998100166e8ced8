import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { TestNamenodeGroup } from '../../node/group.fixture.js';

const PATH = '/d/.snapshot/s';
/** In the order of S3's keys, `m.x/` comes before `m/`. */
const NAMES = ['c', 'm', 'm.x', 'x'];

test('every listing of a snapshot passes long runs of later entries, without an empty page before the end', () => {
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

  const listed: string[] = [];
  for (let hasMore = true; hasMore; ) {
    const { dirList } = must('getListing', {
      src: PATH,
      startAfter: Buffer.from(listed.at(-1) ?? ''),
      needLocation: false,
    });
    hasMore = dirList!.remainingEntries > 0;
    assert.ok(!hasMore || dirList!.partialListing.length > 0);
    listed.push(...dirList!.partialListing.map(text));
  }
  assert.deepEqual(listed, NAMES);

  const batched: string[] = [];
  for (let startAfter: Uint8Array | undefined = new Uint8Array(0); startAfter !== undefined; ) {
    const page: ResponseOf<'getBatchedListing'> = must('getBatchedListing', {
      paths: [PATH],
      startAfter,
      needLocation: false,
    });
    batched.push(...page.listings.flatMap(({ partialListing }) => partialListing.map(text)));
    startAfter = page.hasMore ? page.startAfter : undefined;
  }
  assert.deepEqual(batched, NAMES);

  const keys: string[] = [];
  for (let hasMore = true; hasMore; ) {
    const from = keys.length === 0 ? '' : `${keys.at(-1)}0`;
    const { page } = must('rfsListEntries', {
      src: PATH,
      range: { query: { xattrNames: [] }, prefix: '', from, limit: 10 },
    });
    hasMore = page!.hasMore;
    assert.ok(!hasMore || page!.entries.length > 0);
    keys.push(...page!.entries.map(({ name }) => name));
  }
  assert.deepEqual(keys, ['c', 'm.x', 'm', 'x']);

  assert.match(node.call('getContentSummary', { path: PATH }).refusal?.message ?? '', /Permission denied.*\/x"/);
});
