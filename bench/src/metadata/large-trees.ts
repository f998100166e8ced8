import { userInfo } from 'node:os';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection, RpcLoadGenerator } from '../load/index.js';
import {
  acceptAnyReply,
  type ConcurrentLatencyResult,
  completeFileCall,
  createBenchDirectory,
  createFileCall,
  expectFileStatusReply,
  expectTrueReply,
  getFileInfoCall,
  measureClientLatencyDuring,
  mkdirsCall,
  renameCall,
} from '../operations/index.js';
import { type BenchmarkedSystem, measureEachSystem, pinToLoadCore } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * Calls that deal with many files at once: a directory of 100,000 files, a tree of a million files, a snapshot of that
 * tree and its differences since then, access control lists ten levels deep, and many renames into one directory. How long
 * does each take, and how long does another client wait for a getFileInfo during it?
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    files: { type: 'string', default: '1000000' },
    wide: { type: 'string', default: '100000' },
  },
});
const files = Number(values.files);
const wide = Number(values.wide);
const USER = 'bench';
const PER_DIRECTORY = 1000;
const CHANGES = 1000;
const RENAMES = 20_000;
const CHECKS = 60_000;
/** How many calls are encoded ahead at a time. */
const CHUNK = 100_000;

pinToLoadCore();
const results = await measureEachSystem(
  { peers: values.peers.split(','), datanodes: 0, properties: { 'dfs.replication': '1' } },
  measurePeer,
);
const peers = [...results.values()];
const rows = [...(peers[0]?.keys() ?? [])].map((question) => {
  const cells = peers.flatMap((measures) => {
    const { tookMs, maxMs } = measures.get(question) as ConcurrentLatencyResult;
    return [tookMs.toFixed(1), maxMs.toFixed(1)];
  });
  const [first, second] = peers.map((measures) => measures.get(question)?.tookMs);
  return [question, ...cells, first === undefined || second === undefined ? '-' : (first / second).toFixed(1)];
});
const header = [
  'question',
  ...[...results.keys()].flatMap((name) => [`${name} ms`, 'others waited ms']),
  'times as fast',
];
process.stdout.write(markdownTable([header, ...rows]));

async function measurePeer({ name, rpc }: BenchmarkedSystem): Promise<Map<string, ConcurrentLatencyResult>> {
  await createBenchDirectory(rpc, USER);
  const load = await RpcLoadGenerator.open(rpc, protocols.client, { connections: 8, clients: 8, user: USER });
  const superuser = await LoadConnection.open(rpc, protocols.client, userInfo().username);
  const measures = new Map<string, ConcurrentLatencyResult>();
  const measure = async (question: string, work: () => Promise<unknown>): Promise<void> => {
    const beside = await measureClientLatencyDuring({ rpc, user: USER, path: '/bench' }, work);
    measures.set(question, beside);
    process.stderr.write(`${name} ${question}: ${beside.tookMs.toFixed(1)} ms\n`);
  };
  const makeFiles = async (count: number, path: (index: number) => string): Promise<void> => {
    for (let from = 0; from < count; from += CHUNK) {
      const size = Math.min(CHUNK, count - from);
      await load.run({
        count: size,
        make: (index) => createFileCall(path(from + index)),
        check: expectFileStatusReply,
      });
      await load.run({ count: size, make: (index) => completeFileCall(path(from + index)), check: expectTrueReply });
    }
  };

  await makeFiles(wide, (index) => `/bench/wide/f${index}`);
  await measure(`getListing of ${wide} files`, () => listAll(superuser, '/bench/wide', wide));

  await makeFiles(files, (index) => `/bench/tree/d${Math.floor(index / PER_DIRECTORY)}/f${index}`);
  await measure(`getContentSummary of ${files} files`, () =>
    superuser.call('getContentSummary', { path: '/bench/tree' }),
  );
  await superuser.call('allowSnapshot', { snapshotRoot: '/bench/tree' });
  const snapshot = (snapshotName: string) =>
    superuser.call('createSnapshot', { snapshotRoot: '/bench/tree', snapshotName });
  await measure(`a snapshot of ${files} files`, () => snapshot('before'));
  await makeFiles(CHANGES, (index) => `/bench/tree/d${index % (files / PER_DIRECTORY)}/new${index}`);
  await snapshot('after');
  await measure(`its difference after ${CHANGES} changes`, () =>
    superuser.call('getSnapshotDiffReport', {
      snapshotRoot: '/bench/tree',
      fromSnapshot: 'before',
      toSnapshot: 'after',
    }),
  );

  const deep = await makeGuardedDirectories(superuser);
  await measure(`${CHECKS} getFileInfo behind ten access lists`, () =>
    load.run({ count: CHECKS, make: () => getFileInfoCall(deep), check: expectFileStatusReply }),
  );

  await makeFiles(RENAMES, (index) => `/bench/from/f${index}`);
  await load.run({ count: 1, make: () => mkdirsCall('/bench/into'), check: expectTrueReply });
  await measure(`${RENAMES} renames into one directory by 64 clients`, () =>
    load.run({
      count: RENAMES,
      make: (index) => renameCall(`/bench/from/f${index}`, `/bench/into/f${index}`),
      check: acceptAnyReply,
    }),
  );
  superuser.close();
  load.close();
  return measures;
}

/** Lists the whole directory, page by page. */
async function listAll(connection: LoadConnection, src: string, wanted: number): Promise<void> {
  let startAfter: Uint8Array = new Uint8Array(0);
  let seen = 0;
  for (let left = 1; left > 0; ) {
    const { dirList } = await connection.call<{
      dirList: { partialListing: { path: Uint8Array }[]; remainingEntries: number };
    }>('getListing', { src, startAfter, needLocation: false });
    seen += dirList.partialListing.length;
    startAfter = Uint8Array.from(dirList.partialListing.at(-1)?.path ?? []);
    left = dirList.remainingEntries;
  }
  if (seen !== wanted) throw new Error(`${seen} files instead of ${wanted}`);
}

/**
 * Makes ten nested directories that USER may pass only because of their access control lists. Returns the path of a directory
 * in the last one.
 */
async function makeGuardedDirectories(superuser: LoadConnection): Promise<string> {
  let path = '/bench';
  for (let level = 0; level < 10; level++) {
    path += `/guarded${level}`;
    await superuser.call('mkdirs', { src: path, masked: { perm: 0o700 }, createParent: true });
    const entry = { type: 0, scope: 0, permissions: 5 };
    const aclSpec = ['ann', 'bob', USER].map((name) => ({ ...entry, name }));
    await superuser.call('modifyAclEntries', { src: path, aclSpec });
  }
  const file = `${path}/file`;
  await superuser.call('create', {
    src: file,
    masked: { perm: 0o600 },
    clientName: USER,
    createFlag: 1,
    createParent: true,
    replication: 1,
    blockSize: 1024 * 1024,
    cryptoProtocolVersion: [],
  });
  return file;
}
