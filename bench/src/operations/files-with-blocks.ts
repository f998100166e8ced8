import type { BlockId } from '@rfs/base/ids';
import { internalBlockId } from '@rfs/protocol/erasure-coding';
import { AddBlockResponseProto, type BlockProto, type ExtendedBlockProto } from '@rfs/protocol/messages';
import type { FakeDatanode } from '../fake-datanodes/index.js';
import type { RpcLoadGenerator } from '../load/index.js';
import { sleep } from '../peers/index.js';
import { addBlockCall, BLOCK_BYTES, completeFileCall, createFileCall } from './calls.js';
import { expectFileStatusReply, expectTrueReply } from './reply-checks.js';

/** The number of replicas in one incremental report. */
const REPORT_BATCH = 500;
/** How many files are made at a time: the encoded calls must fit into memory. */
const CHUNK = 20_000;
const COMPLETE_ATTEMPTS = 20;
const RETRY_MS = 400;
const REPLICAS = 3;
const DATA_UNITS = 6;
const UNITS = 9;

/** The datanodes with their UUIDs. */
type Datanodes = ReadonlyMap<string, FakeDatanode>;

/**
 * Makes `count` files of `blocks` blocks each. The datanodes that the namenode chooses report the replicas, three for
 * each block, or one on each datanode if there are fewer. In a directory with RS-6-3, the blocks are full block groups.
 */
export async function makeFilesWithBlocks(
  load: RpcLoadGenerator,
  datanodes: readonly FakeDatanode[],
  count: number,
  path: (index: number) => string,
  blocks = 1,
): Promise<void> {
  const byUuid = new Map(datanodes.map((datanode) => [datanode.uuid, datanode]));
  for (let from = 0; from < count; from += CHUNK) {
    const size = Math.min(CHUNK, count - from);
    await makeChunk(load, byUuid, size, (index) => path(from + index), blocks);
  }
}

async function makeChunk(
  load: RpcLoadGenerator,
  datanodes: Datanodes,
  count: number,
  path: (index: number) => string,
  blocks: number,
): Promise<void> {
  await load.run({ count, make: (index) => createFileCall(path(index)), check: expectFileStatusReply });
  const last: ExtendedBlockProto[] = [];
  for (let block = 0; block < blocks; block++) await addBlocks(load, datanodes, count, path, last);
  // Apache processes incremental reports after its response, so a file may not be complete at the first attempt.
  for (let open = [...Array(count).keys()], attempt = 1; open.length > 0; attempt++) {
    const files = open;
    open = [];
    await load.run({
      count: files.length,
      make: (at) => completeFileCall(path(files[at]!), last[files[at]!]),
      check: (reader, end, at) => {
        const problem = expectTrueReply(reader, end, at);
        if (problem !== null) open.push(files[at]!);
        return attempt < COMPLETE_ATTEMPTS ? null : problem;
      },
    });
    if (open.length > 0) await sleep(RETRY_MS);
  }
}

/** Adds one block to each file. `last` has the last block of each file. */
async function addBlocks(
  load: RpcLoadGenerator,
  datanodes: Datanodes,
  count: number,
  path: (index: number) => string,
  last: ExtendedBlockProto[],
): Promise<void> {
  const expected = Math.min(REPLICAS, datanodes.size);
  const received = new Map<string, BlockProto[]>();
  await load.run({
    count,
    make: (index) => addBlockCall(path(index), last[index]),
    check: (reader, end, index) => {
      const { b, locs, blockIndices } = AddBlockResponseProto.decode(reader, end).block;
      last[index] = { ...b, numBytes: blockIndices ? DATA_UNITS * BLOCK_BYTES : BLOCK_BYTES };
      for (const [i, { id }] of locs.entries()) {
        const blockId = internalBlockId(b.blockId as BlockId, blockIndices?.[i] ?? 0);
        const replica = { blockId, genStamp: b.generationStamp, numBytes: BLOCK_BYTES };
        const replicas = received.get(id.datanodeUuid);
        if (replicas === undefined) received.set(id.datanodeUuid, [replica]);
        else replicas.push(replica);
      }
      return locs.length === (blockIndices ? UNITS : expected) ? null : `${locs.length} targets`;
    },
  });
  await Promise.all([...received].map(([uuid, replicas]) => report(datanodes.get(uuid) as FakeDatanode, replicas)));
}

async function report(datanode: FakeDatanode, replicas: readonly BlockProto[]): Promise<void> {
  for (let from = 0; from < replicas.length; from += REPORT_BATCH) {
    await datanode.received(replicas.slice(from, from + REPORT_BATCH));
  }
}
