import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpenFilesTypeProto } from '@rfs/protocol/messages';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import { TestNamenodeGroup } from '../node/group.fixture.js';

test('the pages of open files have each file below the path once, in the order of their ids', () => {
  const node = new TestNamenodeGroup().node(1);
  const paths = Array.from({ length: 900 }, (_, i) => `/${i % 3 === 0 ? 'a' : 'b'}/${i}`);
  const layout = { masked: { perm: 0o644 }, replication: 1, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  for (const [i, src] of paths.entries())
    node.call('create', { ...layout, src, clientName: `client${i % 7}`, createFlag: 1, createParent: true });
  const pages: string[][] = [];
  for (let id: number | undefined = -1; id !== undefined;) {
    const request: RequestOf<'listOpenFiles'> = { id, types: [OpenFilesTypeProto.ALL_OPEN_FILES], path: '/a' };
    const { entries, hasMore }: ResponseOf<'listOpenFiles'> = node.call('listOpenFiles', request, { user: 'root' })
      .response!;
    pages.push(entries.map(({ path }) => path));
    id = hasMore ? entries.at(-1)?.id : undefined;
  }
  const wanted = paths.filter((path) => path.startsWith('/a'));
  assert.deepEqual(pages, [wanted.slice(0, 100), wanted.slice(100, 200), wanted.slice(200)]);
});
