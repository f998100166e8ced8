import type { HeapProfiler } from 'node:inspector';
import { dirname, join } from 'node:path';
import process from 'node:process';
import { type TestContext, test } from 'node:test';
import type { StoreWriter } from '@rfs/base/store';
import { NamespaceHarness } from '@rfs/namenode/namespace/harness.fixture';
import { writeTestFile } from '@rfs/namenode/namespace/ops/erasure-coding/striped.fixture';
import { protocols } from '@rfs/protocol/rpc';
import { type FakeDatanode, startFakeDatanodes } from '../fake-datanodes/index.js';
import { type ReplyCheck, type RpcCall, RpcLoadGenerator } from '../load/index.js';
import {
  acceptAnyReply,
  createBenchDirectory,
  expectFileStatusReply,
  expectListingReply,
  expectLocationsReply,
  getBlockLocationsCall,
  getFileInfoCall,
  getListingCall,
  makeFilesWithBlocks,
  renameCall,
} from '../operations/index.js';
import { NamenodeProcess, readMetrics, SERVER_AND_LOAD_CORES, withScratchDirectory } from '../peers/index.js';
import { recordDuring } from '../profile/index.js';
import { checkBudget, type Tally } from './budgets.js';

const FILES = 300;
const DIRECTORY_FILES = 100;
const REPLICAS = 3;
const USER = 'bench';
/** How often these functions run depends on the speed of the machine. A timer ends LMDB's read transaction. */
const PERIODIC = new Set(['processTimers', 'elections', 'heartbeat', 'decodeHeartbeatRequestProto', 'renewReadTxn']);

test('a new file stays within its budgets in the store', async (t) => {
  const harness = NamespaceHarness.made();
  writeTestFile(harness, '/first', [4096]);
  const [written, read]: [Tally, Tally] = [new Map(), new Map()];
  const write = harness.store.write.bind(harness.store);
  const counting = (writer: StoreWriter): StoreWriter => {
    const count = <Method extends keyof StoreWriter>(tally: Tally, method: Method) =>
      ((key: Uint8Array, ...rest: unknown[]) => {
        addTo(tally, `${method} of key type ${key[0]}`);
        return Reflect.apply(writer[method], writer, [key, ...rest]);
      }) as StoreWriter[Method];
    return {
      get: count(read, 'get'),
      range: count(read, 'range'),
      put: count(written, 'put'),
      delete: count(written, 'delete'),
    };
  };
  harness.store.write = (body) => write((writer) => body(counting(writer)));
  for (let file = 0; file < FILES; file++) writeTestFile(harness, `/file-${file}`, [4096]);
  await checkBudget(t, 'store rows written for a new file', written, FILES);
  await checkBudget(t, 'store reads for a new file', read, FILES);
});

test('a namenode stays within its budgets for the frequent calls', (t) =>
  withScratchDirectory('budgets', async (scratch) => {
    const probe = join(scratch, 'probe');
    process.env.RFS_PROBE_SOCKET = probe;
    process.env.RFS_NODE_FLAGS = `--require ${join(import.meta.dirname, 'allocation-probe.js')}`;
    const namenode = await NamenodeProcess.start(
      { 'rfs.namenode.store.flush-interval': '500ms' },
      SERVER_AND_LOAD_CORES,
    );
    t.after(() => namenode.stop());
    await createBenchDirectory(namenode.rpc, USER);
    const datanodes = await startFakeDatanodes(namenode.rpc, REPLICAS);
    // With one call at a time, nothing is batched.
    const load = await RpcLoadGenerator.open(namenode.rpc, protocols.client, {
      connections: 1,
      clients: 1,
      user: USER,
    });
    try {
      await checkCalls(t, namenode, load, datanodes, probe);
    } finally {
      load.close();
      for (const datanode of datanodes) datanode.stop();
    }
  }));

async function checkCalls(
  t: TestContext,
  namenode: NamenodeProcess,
  load: RpcLoadGenerator,
  datanodes: readonly FakeDatanode[],
  probe: string,
): Promise<void> {
  const pathOf = (tree: string, file: number): string => `${tree}/${Math.floor(file / DIRECTORY_FILES)}/part-${file}`;
  type Work = (tree: string, count: number) => Promise<unknown>;
  const create: Work = (tree, count) => makeFilesWithBlocks(load, datanodes, count, (file) => pathOf(tree, file));
  const forEachFile =
    (callOf: (path: string) => RpcCall, check: ReplyCheck): Work =>
    (tree, count) =>
      load.run({ count, make: (file) => callOf(pathOf(tree, file)), check });
  const listing = forEachFile((path) => getListingCall(dirname(path)), expectListingReply(DIRECTORY_FILES));
  for (const [calls, work] of [
    ['a new file', create],
    ['getFileInfo', forEachFile(getFileInfoCall, expectFileStatusReply)],
    ['getBlockLocations', forEachFile(getBlockLocationsCall, expectLocationsReply(REPLICAS))],
    ['getListing of 100 files', listing],
    ['rename', forEachFile((path) => renameCall(path, `${path}.done`), acceptAnyReply)],
  ] as const) {
    await work('/bench/warm-up', DIRECTORY_FILES);
    // Rows on disk cost more to read than buffered ones, so the count must not depend on the time of a flush.
    await namenode.checkpointed();
    const allocations = await allocationsDuring(probe, () => work('/bench/counted', FILES));
    await checkBudget(t, `bytes allocated for ${calls}`, allocations, FILES);
  }

  const journalBytes = async () => (await readMetrics(namenode.http))('rfs_journal_written_bytes_total');
  const beforeBytes = await journalBytes();
  await create('/bench/journal', DIRECTORY_FILES);
  const journal = new Map([['create, addBlock and complete', (await journalBytes()) - beforeBytes]]);
  await checkBudget(t, 'journal bytes for a new file', journal, DIRECTORY_FILES);
}

/** The bytes of JavaScript heap that each function of the namenode's main thread allocates during `work`. */
async function allocationsDuring(probe: string, work: () => Promise<unknown>): Promise<Tally> {
  const { recordings } = await recordDuring<HeapProfiler.SamplingHeapProfileNode, unknown>([probe], work);
  const tally: Tally = new Map();
  const add = ({ callFrame, selfSize, children }: HeapProfiler.SamplingHeapProfileNode, owner?: string): void => {
    if (PERIODIC.has(callFrame.functionName)) return;
    // A function of rfs is charged with the built-ins that it calls.
    const charged = callFrame.url.endsWith('rfs.cjs') ? callFrame.functionName || owner || 'anonymous' : owner;
    if (charged !== undefined) addTo(tally, charged, selfSize);
    for (const child of children) add(child, charged);
  };
  add(recordings[0]!);
  return tally;
}

function addTo(tally: Tally, part: string, amount = 1): void {
  tally.set(part, (tally.get(part) ?? 0) + amount);
}
