import type { Random } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import {
  CryptoProtocolVersionProto,
  type DatanodeInfoProto,
  type GetFileInfoResponseProto,
  type LocatedBlockProto,
  type LocatedBlocksProto,
  RfsPublishModeProto,
  type RfsPublishRequestProto,
} from '@rfs/protocol/messages';
import { SIM_EC_POLICY } from '../model/model-block-groups.js';
import { formatModelBlocks } from '../model/model-files.js';
import type { SimDatanode } from '../world/types.js';
import { enableEcPolicyJob, readBlockGroupJob, writeBlockGroupJob } from './block-group-jobs.js';
import { formatCallResponse } from './calls.js';
import { drawEdgeCaseLong } from './invalid-calls.js';
import {
  type ClientJobContext,
  callDatanodes,
  callNamenode,
  fromLocatedBlock,
  type SimClientBlock,
  type SimClientJob,
  toBlockProto,
  toSimDatanodes,
} from './steps.js';

/** The pipeline of a block that is being written. */
interface Pipeline {
  readonly src: string;
  readonly fileId: number;
  nodes: readonly SimDatanode[];
  /** All datanodes that have been in the pipeline, as a namenode described them when they joined. */
  readonly joined: DatanodeInfoProto[];
  block: SimClientBlock;
}

type Publication = Pick<RfsPublishRequestProto, 'dst' | 'mode' | 'xAttrs'>;

const TRIES = 5;
const COMPLETE_TRIES = 25;
const PAUSE_MS = 300;
/** A writer may pause this long between packets. */
const PACKET_PAUSE_MS = 600;
/** A writer may be so slow to replace a datanode that it has restarted by then. */
const REPLACEMENT_PAUSE_MS = 4000;
/** One in this many writers dies while it writes. */
const DIES_ONE_IN = 12;
/** One in this many packets is followed by an fsync. */
const SYNCS_ONE_IN = 4;
/** One in this many fsyncs has a wrong length. */
const LIES_ONE_IN = 20;
const WHOLE_FILE_BYTES = 2 ** 40;
const LONGEST_CUT_BYTES = 1 << 20;
const CREATE_FLAG = 1;
const OVERWRITE_FLAG = 2;
const NEW_BLOCK_FLAGS = 4 | 32;
const APPEND_FLAG = 4;

/** Creates a file and writes it (DFSOutputStream). */
export function* writeFileJob(
  worker: ClientJobContext,
  path: string,
  replication: number,
  overwrites: boolean,
  publication?: Publication,
): SimClientJob {
  const isStriped = worker.world.bounds.groups && worker.random.below(4) > 0;
  const request = {
    src: path,
    masked: { perm: 0o644 },
    clientName: worker.holder,
    createFlag: overwrites ? CREATE_FLAG | OVERWRITE_FLAG : CREATE_FLAG,
    createParent: true,
    replication,
    blockSize: 1 << 20,
    ...(isStriped && { ecPolicyName: SIM_EC_POLICY.name }),
    cryptoProtocolVersion: [CryptoProtocolVersionProto.ENCRYPTION_ZONES],
  };
  const created = yield* callNamenode<{ fs: { fileId: number } }>('create', request);
  if (isFailure(created)) {
    if (isStriped && created.code === 'HadoopIllegalArgumentException') yield* enableEcPolicyJob();
    return;
  }
  if (publication === undefined) worker.world.files.add(path);
  const blocks = worker.world.datanodes.length === 0 ? 0 : worker.random.below(3);
  yield* writeBlocks(worker, path, created.fs.fileId, undefined, blocks, publication);
}

/** Writes a staged file beside the target, and publishes it. */
export function* publishFileJob(worker: ClientJobContext, dst: string, replication: number): SimClientJob {
  if (worker.random.below(2) === 0) yield* writeFileJob(worker, dst, replication, false);
  const { CREATE_NEW, REPLACE_FILE, REPLACE_CONTENT } = RfsPublishModeProto;
  // The model does not know when a deleted snapshot has let go of a file, so that its old content is retained.
  const { retains, snapshots } = worker.world.bounds;
  const mode = [CREATE_NEW, REPLACE_FILE, REPLACE_CONTENT, REPLACE_CONTENT][
    worker.random.below(retains && snapshots ? 2 : 4)
  ]!;
  const xAttrs = worker.random.below(2) === 0 ? [] : [{ namespace: 0 as const, name: 'digest' }];
  const staged = `${dst.slice(0, dst.lastIndexOf('/'))}/y`;
  yield* writeFileJob(worker, staged, replication, true, { dst, mode, xAttrs });
}

/** Appends to a file, in its last block or in a new one. */
export function* appendFileJob(worker: ClientJobContext, path: string): SimClientJob {
  const flag = worker.random.below(3) === 0 ? NEW_BLOCK_FLAGS : APPEND_FLAG;
  const request = { src: path, clientName: worker.holder, flag };
  const opened = yield* callNamenode<{ block?: LocatedBlockProto; stat: { fileId: number } }>('append', request);
  if (isFailure(opened)) return;
  const { block, stat } = opened;
  let last = block === undefined ? undefined : fromLocatedBlock(block);
  if (block !== undefined && last !== undefined && flag === APPEND_FLAG) {
    const nodes = toSimDatanodes(worker.world, block.locs);
    last = yield* continueBlock(worker, {
      src: path,
      fileId: stat.fileId,
      nodes,
      joined: [...block.locs],
      block: last,
    });
    if (last === undefined) return;
  }
  yield* writeBlocks(worker, path, stat.fileId, last, flag === APPEND_FLAG && last !== undefined ? 0 : 1);
}

/** Writes two files in a directory and joins them with concat. */
export function* writeAndConcatFilesJob(
  worker: ClientJobContext,
  directory: string,
  replication: number,
): SimClientJob {
  const [trg, src] = [`${directory}/x`, `${directory}/y`];
  yield* writeFileJob(worker, trg, replication, true);
  yield* writeFileJob(worker, src, replication, true);
  yield* callNamenode('concat', { trg, srcs: [src] });
}

/** Truncates a file. The datanodes shorten the last remaining block later. */
export function* truncateFileJob(worker: ClientJobContext, src: string): SimClientJob {
  const found = yield* callNamenode<GetFileInfoResponseProto>('getFileInfo', { src });
  if (isFailure(found) || found.fs === undefined) return;
  const newLength = worker.random.below(Math.min(found.fs.length, LONGEST_CUT_BYTES) + 1);
  yield* callNamenode('truncate', { src, newLength, clientName: worker.holder });
}

/** Reads a whole file. Skips blocks that cannot be read at the moment. */
export function* readFileJob(worker: ClientJobContext, path: string): SimClientJob {
  const beganMs = worker.world.scheduler.nowMs;
  const blocks = yield* locateBlocksJob(path);
  if (blocks !== undefined) yield* readBlocksJob(worker, blocks, beganMs);
}

/** Reads a whole file in a snapshot. It must have exactly the blocks that it had when the snapshot was made. */
export function* readFileInSnapshotJob(worker: ClientJobContext, path: string): SimClientJob {
  const { history, scheduler } = worker.world;
  const [began, beganMs] = [history.linearFloor, scheduler.nowMs];
  const blocks = yield* locateBlocksJob(path);
  if (blocks === undefined) return;
  history.snapshotRead(path, formatLocatedBlocks(blocks), began);
  yield* readBlocksJob(worker, blocks, beganMs);
}

/** The blocks in the form of `formatModelBlocks`. */
export function formatLocatedBlocks(blocks: readonly LocatedBlockProto[]): string {
  return formatModelBlocks(blocks.map(({ b }) => ({ id: b.blockId, lengthBytes: b.numBytes ?? 0 })));
}

/** The blocks of a file; undefined when the namenode refuses to tell them. */
export function* locateBlocksJob(src: string): SimClientJob<readonly LocatedBlockProto[] | undefined> {
  const request = { src, offset: 0, length: WHOLE_FILE_BYTES };
  const found = yield* callNamenode<{ locations?: LocatedBlocksProto }>('getBlockLocations', request);
  return isFailure(found) ? undefined : (found.locations?.blocks ?? []);
}

/** Reads the blocks from their datanodes. Their bytes must be as they were at some time since `beganMs`. */
export function* readBlocksJob(
  worker: ClientJobContext,
  blocks: readonly LocatedBlockProto[],
  beganMs: number,
): SimClientJob {
  for (const located of blocks) {
    if (located.blockIndices !== undefined) {
      yield* readBlockGroupJob(worker, located);
      continue;
    }
    const { id, stamp, length } = fromLocatedBlock(located);
    for (const node of toSimDatanodes(worker.world, located.locs)) {
      const [text] = (yield* callDatanodes([node], ({ work }) => work.read({ id, stamp }, length))) as [
        string | undefined,
      ];
      if (text === undefined) continue;
      worker.world.blockChecker.read(id, text, beganMs);
      break;
    }
  }
}

/** Adds `count` blocks after `last` and closes the file. After a failure, lease recovery closes it. */
function* writeBlocks(
  worker: ClientJobContext,
  src: string,
  fileId: number,
  last: SimClientBlock | undefined,
  count: number,
  publication?: Publication,
): SimClientJob {
  const clientName = worker.holder;
  let previous = last;
  for (let left = count; left > 0; left--) {
    previous = yield* newBlock(worker, src, fileId, previous);
    if (previous === undefined) return;
  }
  const request = { src, clientName, fileId, last: previous && toBlockProto(previous) };
  for (let tries = 0; tries < COMPLETE_TRIES; tries++) {
    const method = publication === undefined ? 'complete' : 'rfsPublish';
    if (formatCallResponse(method, yield* callNamenode(method, { ...request, ...publication })) !== 'false') return;
    yield { type: 'pause', ms: PAUSE_MS };
  }
}

function* newBlock(
  worker: ClientJobContext,
  src: string,
  fileId: number,
  previous: SimClientBlock | undefined,
): SimClientJob<SimClientBlock | undefined> {
  const clientName = worker.holder;
  const excludeNodes: DatanodeInfoProto[] = [];
  for (let tries = 0; tries < TRIES; tries++) {
    const request = {
      src,
      clientName,
      previous: previous && toBlockProto(previous),
      excludeNodes,
      fileId,
      favoredNodes: [],
      flags: [],
    };
    const added = yield* callNamenode<{ block: LocatedBlockProto }>('addBlock', request);
    if (isFailure(added)) {
      if (added.code !== 'NotReplicatedYetException' && added.code !== 'IOException') return undefined;
      yield { type: 'pause', ms: PAUSE_MS };
      continue;
    }
    if (added.block.blockIndices !== undefined) return yield* writeBlockGroupJob(worker, added.block);
    const block = fromLocatedBlock(added.block);
    const nodes = toSimDatanodes(worker.world, added.block.locs);
    const made = yield* callDatanodes(nodes, ({ work }) => work.create(block));
    if (nodes.length > 0 && made.every((done) => done === true)) {
      return yield* send(worker, { src, fileId, nodes, joined: [...added.block.locs], block }, '');
    }
    for (const [i, done] of made.entries()) if (done !== true) excludeNodes.push(added.block.locs[i]!);
    const abandon = { b: toBlockProto(block), src, holder: clientName, fileId };
    if (isFailure(yield* callNamenode('abandonBlock', abandon))) return undefined;
  }
  return undefined;
}

/** Appends to a complete block. */
function* continueBlock(worker: ClientJobContext, pipeline: Pipeline): SimClientJob<SimClientBlock | undefined> {
  const { id, stamp, length } = pipeline.block;
  const before = worker.world.blockChecker.contentOf(id, length);
  if (before === undefined) return undefined;
  const setUp = yield* renew(worker, pipeline, ({ work }, newStamp) => {
    const opened = work.append({ id, stamp }, newStamp, length);
    return opened || work.recover({ id, stamp }, newStamp, length);
  });
  return setUp ? yield* send(worker, pipeline, before) : undefined;
}

/** Sends some bytes after `before` through the pipeline. When the pipeline breaks, it is set up again. */
function* send(worker: ClientJobContext, pipeline: Pipeline, before: string): SimClientJob<SimClientBlock | undefined> {
  const { random, world } = worker;
  const packets = Array.from({ length: 1 + random.below(3) }, () => bytes(random));
  let text = before;
  while (packets.length > 0) {
    if (random.below(DIES_ONE_IN) === 0) {
      worker.die();
      return undefined;
    }
    if (random.below(2) === 0) yield { type: 'pause', ms: random.below(PACKET_PAUSE_MS) };
    const { id, stamp } = pipeline.block;
    const packet = packets[0]!;
    const acks = yield* callDatanodes(pipeline.nodes, ({ work }) => work.packet({ id, stamp }, text.length, packet));
    if (acks.every((ack) => ack === true)) {
      text += packet;
      packets.shift();
      world.blockChecker.acknowledged.record(id, stamp, text);
      if (packets.length > 0) world.betweenPackets?.(pipeline.nodes);
      pipeline.block = { id, stamp, length: text.length };
      if (random.below(SYNCS_ONE_IN) === 0) yield* sync(worker, pipeline);
      continue;
    }
    pipeline.nodes = pipeline.nodes.filter((_node, i) => acks[i] === true);
    if (pipeline.nodes.length > 0 && random.below(4) > 0) yield* replaceDatanode(worker, pipeline);
    const acked = text.length;
    const isRecovered = yield* renew(worker, pipeline, ({ work }, newStamp) =>
      work.recover({ id, stamp }, newStamp, acked),
    );
    world.blockChecker.acknowledged.check();
    if (!isRecovered) return undefined;
  }
  return yield* finish(worker, pipeline, text, (stamp) =>
    world.blockChecker.willComplete(pipeline.block.id, stamp, text),
  );
}

/** Adds a datanode to the pipeline if the namenode offers one, which may be one that has left it. */
function* replaceDatanode({ world, holder, random }: ClientJobContext, pipeline: Pipeline): SimClientJob {
  yield { type: 'pause', ms: random.below(REPLACEMENT_PAUSE_MS) };
  const { src, fileId, nodes, joined, block } = pipeline;
  const isOutside = ({ id }: DatanodeInfoProto): boolean => !nodes.includes(world.datanodeAt(id));
  const offered = yield* callNamenode<{ block: LocatedBlockProto }>('getAdditionalDatanode', {
    src,
    fileId,
    clientName: holder,
    blk: toBlockProto(block),
    existings: nodes.map(({ id }) => ({ id })),
    existingStorageUuids: nodes.map(({ volume }) => volume.storageId),
    excludes: joined.filter(isOutside),
    numAdditionalNodes: 1,
  });
  const added = isFailure(offered) ? undefined : offered.block.locs.find(isOutside);
  if (added === undefined) return;
  const [text] = yield* callDatanodes(nodes.slice(0, 1), ({ work }) => work.read(block, block.length));
  if (typeof text !== 'string') return;
  const target = world.datanodeAt(added.id);
  yield* callDatanodes([target], ({ work }) => work.join(block, text));
  joined.push(added);
  pipeline.nodes = [...nodes, target];
}

/** Makes the namenode store the length of the block (hsync with UPDATE_LENGTH). */
function* sync({ holder, random }: ClientJobContext, { src, fileId, block }: Pipeline): SimClientJob {
  const lastBlockLength = random.below(LIES_ONE_IN) === 0 ? drawEdgeCaseLong(random) : block.length;
  yield* callNamenode('fsync', { src, client: holder, fileId, lastBlockLength });
}

/** All bytes are acknowledged: finalizes the replicas. If some datanodes do not answer, the block gets a new stamp. */
function* finish(
  worker: ClientJobContext,
  pipeline: Pipeline,
  text: string,
  sealing: (stamp: number) => void,
): SimClientJob<SimClientBlock | undefined> {
  const { id, stamp } = pipeline.block;
  const { length } = text;
  sealing(stamp);
  const acks = yield* callDatanodes(pipeline.nodes, ({ work }) => work.finish({ id, stamp }, length));
  if (acks.some((ack) => ack !== true)) {
    pipeline.nodes = pipeline.nodes.filter((_node, i) => acks[i] === true);
    pipeline.block = { id, stamp, length };
    const closed = yield* renew(worker, pipeline, ({ work }, newStamp) => {
      sealing(newStamp);
      return work.close({ id, stamp }, newStamp, length);
    });
    if (!closed) return undefined;
  }
  return { ...pipeline.block, length };
}

/** Sets the pipeline up again with a new stamp and the datanodes that answer. Returns false when that is impossible. */
function* renew(
  { holder }: ClientJobContext,
  pipeline: Pipeline,
  setUp: (node: SimDatanode, newStamp: number) => boolean,
): SimClientJob<boolean> {
  const { block } = pipeline;
  for (let tries = 0; tries < TRIES && pipeline.nodes.length > 0; tries++) {
    const request = { block: toBlockProto(block), clientName: holder };
    const stamped = yield* callNamenode<{ block: LocatedBlockProto }>('updateBlockForPipeline', request);
    if (isFailure(stamped)) return false;
    const newStamp = stamped.block.b.generationStamp;
    const { nodes } = pipeline;
    const acks = yield* callDatanodes(nodes, (node) => setUp(node, newStamp));
    pipeline.nodes = nodes.filter((_node, i) => acks[i] === true);
    if (pipeline.nodes.length < nodes.length) continue;
    const renewed = { ...block, stamp: newStamp };
    const update = {
      clientName: holder,
      oldBlock: toBlockProto(block),
      newBlock: toBlockProto(renewed),
      newNodes: nodes.map(({ id }) => id),
      storageIDs: nodes.map(({ volume }) => volume.storageId),
    };
    if (isFailure(yield* callNamenode('updatePipeline', update))) return false;
    pipeline.block = renewed;
    return true;
  }
  return false;
}

function bytes(random: Random): string {
  let text = '';
  for (let count = 1 + random.below(4); count > 0; count--) text += String.fromCharCode(97 + random.below(26));
  return text;
}
