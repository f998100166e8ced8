import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { internalBlockId, MAX_BLOCK_GROUP_NUMBER, MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import { drawOldCounters, type NamespaceCounters } from './counters.fixture.js';
import { NamespaceHarness, throwDefect } from './harness.fixture.js';
import { type AllocatedBlock, CommandKind, type IssuedToken, listTokens } from './index.js';
import { MAX_SNAPSHOTS } from './snapshots/snapshot-manager.js';

function aged(counters: Partial<NamespaceCounters>): NamespaceHarness {
  return NamespaceHarness.made({ defectFound: throwDefect }).aged({ ...drawOldCounters(seededRandom(1)), ...counters });
}

test('a retried call gets its first response while the log index passes any power of two', () => {
  for (let bits = 30; bits <= 52; bits++) {
    const harness = aged({ index: 2 ** bits - 4 });
    const rename = (callId: number) =>
      harness.run(
        'root',
        CommandKind.RENAME,
        { source: `/${callId}`, destination: `/${callId + 1}` },
        { clientId: new Uint8Array(16), callId },
      );
    harness.run('root', CommandKind.MKDIRS, { path: '/0', mode: 0o755 });
    const results = [0, 1, 2, 3, 0, 3].map(rename);
    harness.restart();
    assert.deepEqual([...results, rename(0), rename(3)], new Array(8).fill(true), `2^${bits}`);
  }
});

test('sequence numbers of tokens wrap like a Java int, and skip -1 and 0', () => {
  for (const expected of [
    [2 ** 31 - 1, -(2 ** 31)],
    [-2, 1],
  ] as const) {
    const harness = aged({ token: expected[0] - 1 });
    const request = { owner: 'bob', renewer: 'bob', issuers: [], lifetimeMs: 9000, intervalMs: 1000, limit: 9 };
    const issue = () => harness.run('bob', CommandKind.ISSUE_TOKEN, request) as IssuedToken;
    const tokens = [issue(), issue()];
    assert.deepEqual(
      tokens.map(({ sequenceNumber }) => sequenceNumber),
      expected,
    );
    const first = listTokens(harness.store, 0, 1).lastNumber as number;
    const second = listTokens(harness.store, first, 1).lastNumber as number;
    assert.deepEqual([new Set([first, second]), listTokens(harness.store, second, 1).found], [new Set(expected), []]);
    for (const token of tokens)
      assert.equal(harness.run('bob', CommandKind.RENEW_TOKEN, { ...token, intervalMs: 2000 }), harness.timeMs + 2000);
    harness.timeMs += 3000;
    assert.equal(harness.run('bob', CommandKind.CANCEL_TOKEN, issue()), true);
    assert.deepEqual(listTokens(harness.store, 0, 9).found, []);
  }
});

test('block groups are refused before their ids become inexact, and replicated blocks are not', () => {
  const harness = aged({ blockId: MAX_BLOCK_GROUP_NUMBER - 1 });
  const addBlock = (path: string, ecPolicyName?: string) => {
    const file = { path, clientName: 'c', fileId: 0 };
    const options = { mode: 0o644, flags: 1, createParent: true, replication: 1, blockSizeBytes: 1 << 20 };
    harness.run('root', CommandKind.CREATE, { ...file, ...options, ecPolicyName });
    return harness.outcome('root', CommandKind.ADD_BLOCK, { ...file, minimal: [], targets: [] }) as AllocatedBlock;
  };
  assert.ok(Number.isSafeInteger(internalBlockId(addBlock('/a', 'RS-6-3-1024k').id, MAX_INTERNAL_BLOCKS - 1)));
  assert.equal(addBlock('/b', 'RS-6-3-1024k'), 'IOException');
  assert.equal(harness.run('root', CommandKind.SKIP_IDS, { lastBlockId: 2 ** 52, lastStamp: 2 ** 52 }), true);
  const { id, stamp } = addBlock('/c');
  assert.deepEqual([id, stamp], [2 ** 52 + 1, 2 ** 52 + 1]);
});

test("a snapshot is refused after the last id of HDFS's format", () => {
  const harness = aged({ snapshot: MAX_SNAPSHOTS - 1 });
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/' });
  const results = ['a', 'b'].map((name) => harness.outcome('root', CommandKind.CREATE_SNAPSHOT, { path: '/', name }));
  assert.deepEqual(results, ['/.snapshot/a', 'SnapshotException']);
});
