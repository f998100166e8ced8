import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Random } from '@rfs/base/env';
import { seededRandom } from '@rfs/base/system';
import type { ClientMethod, ResponseOf } from '@rfs/protocol/service';
import { InodeKind } from '../../namespace/index.js';
import { computeStoreDigest } from '../../store/index.js';
import { type TestCallResponse, type TestGroupNamenode, TestNamenodeGroup } from '../group.fixture.js';
import { TestFederation } from './federation.fixture.js';

type CallFunction = (method: ClientMethod, request: object, user?: string) => TestCallResponse<unknown>;

/** Only a federation refuses these. */
const UNSUPPORTED = /not supported across nameservices/;

function randomCall(random: Random): [ClientMethod, object] {
  const path = (): string => `/${Array.from({ length: 1 + random.below(3) }, () => 'abcd'[random.below(4)]).join('/')}`;
  const [src, dst] = [path(), path()];
  const masked = { perm: [0o777, 0o777, 0o755, 0o1777, 0o700][random.below(5)] };
  const file = {
    masked,
    clientName: 'c',
    createFlag: 1,
    createParent: true,
    replication: 1,
    blockSize: 1 << 20,
    cryptoProtocolVersion: [],
  };
  const calls: [ClientMethod, object][] = [
    ['mkdirs', { src, masked, createParent: true }],
    ['mkdirs', { src: src + dst, masked, createParent: true }],
    ['create', { ...file, src: `${src}/f${random.below(9)}` }],
    ['create', { ...file, src: `${src}/f${random.below(9)}` }],
    ['rename', { src, dst }],
    ['rename', { src: `${src}/f${random.below(9)}`, dst }],
    ['rename2', { src, dst, overwriteDest: random.below(2) === 0, moveToTrash: random.below(2) === 0 }],
    ['delete', { src: random.below(3) === 0 ? src : src + dst, recursive: random.below(2) === 0 }],
    ['setPermission', { src, permission: masked }],
    ['setOwner', { src, username: 'alice' }],
    ['setStoragePolicy', { src, policyName: random.below(2) === 0 ? 'COLD' : 'HOT' }],
    ['setXAttr', { src, xAttr: { namespace: 0, name: 'x', value: Uint8Array.of(random.below(9)) }, flag: 3 }],
  ];
  return calls[random.below(calls.length)] as [ClientMethod, object];
}

/** Everything about a tree that does not depend on ids and times. */
function describe(request: CallFunction, path: string): unknown {
  const { dirList } = request('getListing', { src: path, startAfter: new Uint8Array(0), needLocation: false })
    .response as never as {
    dirList: { partialListing: Record<string, unknown>[] };
  };
  const { summary } = request('getContentSummary', { path }).response as { summary: Record<string, unknown> };
  const { fileCount, directoryCount, spaceConsumed } = summary;
  const entries = dirList.partialListing.map(
    ({ path: name, fileType, permission, owner, childrenNum, storagePolicy }) => {
      const src = `${path === '/' ? '' : path}/${Buffer.from(name as Uint8Array)}`;
      const xattrs = JSON.stringify(
        request('getXAttrs', { src, xAttrs: [] }).response,
        (_key, value) => value?.data ?? (value instanceof Uint8Array ? [...value] : value),
      );
      return {
        src,
        permission,
        owner,
        childrenNum,
        storagePolicy,
        xattrs,
        below: fileType === InodeKind.DIRECTORY && describe(request, src),
      };
    },
  );
  return { fileCount, directoryCount, spaceConsumed, entries };
}

for (let seed = 1; seed <= Number(process.env.SEEDS ?? 4); seed++) {
  test(`three nameservices answer like one while subtrees move, seed ${seed}`, () => {
    const random = seededRandom(seed);
    const federation = new TestFederation(3);
    const single = new TestNamenodeGroup();
    const callFederation: CallFunction = (method, request, user = 'root') =>
      federation.call(method, request as never, { user });
    const callSingle: CallFunction = (method, request, user = 'root') =>
      (single.leader as TestGroupNamenode).call(method, request as never, { user });
    for (let step = 1; step <= 400; step++) {
      const [method, request] = randomCall(random);
      if (random.below(8) === 0) {
        const path = (request as { src: string }).src.slice(0, random.below(3) * 2) || '/';
        federation.request(path, (['ns1', 'ns2', 'ns3', 'merge', 'spread'] as const)[random.below(5)] ?? 'merge');
      }
      const user = random.below(3) === 0 ? 'alice' : 'root';
      const got = callFederation(method, request, user);
      if (UNSUPPORTED.test(got.refusal?.message ?? '')) continue;
      const wanted = callSingle(method, request, user);
      const outcome = ({ response, refusal }: TestCallResponse<unknown>) =>
        refusal !== undefined || (response as { result?: boolean }).result === false;
      assert.equal(outcome(got), outcome(wanted), `${user} ${method} ${JSON.stringify([request, got, wanted])}`);
      if (step % 100 === 0) assert.deepEqual(describe(callFederation, '/'), describe(callSingle, '/'));
    }
    federation.settle();
    federation.move('/', 'merge');
    federation.settle();
    assert.deepEqual(describe(callFederation, '/'), describe(callSingle, '/'));
    assert.equal(federation.table.shared.size, 1);
    for (const { nodes } of federation.groups) {
      assert.equal(new Set(nodes.map(({ machine }) => computeStoreDigest(machine.snapshot()))).size, 1);
    }
    const open = federation.groups.map((group) => group.node(1).machine.leases.fileCount);
    assert.deepEqual(open, [single.node(1).machine.leases.fileCount, 0, 0]);
  });
}

function changesIn(diff: unknown): string[] {
  const { diffReportEntries } = (diff as ResponseOf<'getSnapshotDiffReport'>).diffReport;
  return diffReportEntries.map(({ modificationLabel, fullpath }) => `${modificationLabel} ${Buffer.from(fullpath)}`);
}

for (let seed = 1; seed <= Number(process.env.SEEDS ?? 2); seed++) {
  test(`snapshots in three nameservices are like those in one while entries are renamed between them, seed ${seed}`, () => {
    const random = seededRandom(seed);
    const federation = new TestFederation(3);
    const single = new TestNamenodeGroup();
    const callFederation: CallFunction = (method, request) => federation.call(method, request as never);
    const callSingle: CallFunction = (method, request) => {
      const response = (single.leader as TestGroupNamenode).call(method, request as never, { user: 'root' });
      single.clock.advance(1);
      return response;
    };
    const both = (method: ClientMethod, request: object): void => {
      const { refusal } = callFederation(method, request);
      if (!UNSUPPORTED.test(refusal?.message ?? ''))
        assert.equal(
          refusal?.code,
          callSingle(method, request).refusal?.code,
          JSON.stringify([method, request, refusal]),
        );
    };
    const tops = ['/a', '/b', '/c'];
    const one = (values: readonly string[]): string => values[random.below(values.length)] as string;
    const path = (): string => one(tops) + one(['/x', '/y']) + one(['', '', '/x', '/y']);
    for (const [at, src] of tops.entries()) {
      both('mkdirs', { src, masked: { perm: 0o777 }, createParent: true });
      federation.move(src, `ns${at + 1}`);
      both('allowSnapshot', { snapshotRoot: src });
    }
    const view = (request: CallFunction, snapshotRoot: string, fromSnapshot: string): unknown => {
      const diff = request('getSnapshotDiffReport', { snapshotRoot, fromSnapshot, toSnapshot: '' }).response;
      const { usage } = request('getQuotaUsage', { path: snapshotRoot }).response as { usage: unknown };
      return [usage, diff && [changesIn(diff), describe(request, `${snapshotRoot}/.snapshot/${fromSnapshot}`)]];
    };
    for (let step = 1; step <= 300; step++) {
      const snapshot = { snapshotRoot: one(tops), snapshotName: one(['s', 't']) };
      const draw = random.below(20);
      if (draw < 5)
        both('mkdirs', { src: `${path()}/${one(['x', 'z'])}`, masked: { perm: 0o777 }, createParent: true });
      else if (draw < 14) both('rename2', { src: path(), dst: path(), overwriteDest: true });
      else if (draw < 15) both('setPermission', { src: path(), permission: { perm: random.below(0o1000) } });
      else if (draw < 18) both('delete', { src: path(), recursive: true });
      else both(draw === 18 ? 'createSnapshot' : 'deleteSnapshot', snapshot);
      if (step % 10 > 0) continue;
      federation.settle();
      single.clock.advance(1000);
      const { snapshotRoot, snapshotName } = snapshot;
      assert.deepEqual(view(callFederation, snapshotRoot, snapshotName), view(callSingle, snapshotRoot, snapshotName));
    }
  });
}
