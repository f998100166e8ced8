import { isFailure } from '@rfs/base/failure';
import { ecPolicyToProto } from '@rfs/protocol/erasure-coding';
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
import { SimBlockWriter } from './block-writer.js';
import { formatCallResponse } from './calls.js';
import {
  type ClientJobContext,
  callNamenode,
  fromLocatedBlock,
  type SimClientBlock,
  type SimClientJob,
  toBlockProto,
} from './steps.js';

type Publication = Pick<RfsPublishRequestProto, 'dst' | 'mode' | 'xAttrs'>;

const TRIES = 5;
const COMPLETE_TRIES = 25;
const PAUSE_MS = 300;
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

/** Only the superuser's clients succeed. */
function* enableEcPolicyJob(): SimClientJob {
  yield* callNamenode('addErasureCodingPolicies', { ecPolicies: [ecPolicyToProto(SIM_EC_POLICY)] });
  yield* callNamenode('enableErasureCodingPolicy', { ecPolicyName: SIM_EC_POLICY.name });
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
    last = yield* new SimBlockWriter(worker, { src: path, fileId: stat.fileId }, block).append();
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
  if (blocks !== undefined) readBlocks(worker, blocks, beganMs);
}

/** Reads a whole file in a snapshot. It must have exactly the blocks that it had when the snapshot was made. */
export function* readFileInSnapshotJob(worker: ClientJobContext, path: string): SimClientJob {
  const { history, scheduler } = worker.world;
  const [began, beganMs] = [history.linearFloor, scheduler.nowMs];
  const blocks = yield* locateBlocksJob(path);
  if (blocks === undefined) return;
  history.snapshotRead(path, formatLocatedBlocks(blocks), began);
  readBlocks(worker, blocks, beganMs);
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

/** Reads each replicated block from a datanode. Its bytes must be as they were at some time since `beganMs`. */
export function readBlocks(
  { world, endpoint }: ClientJobContext,
  blocks: readonly LocatedBlockProto[],
  beganMs: number,
): void {
  for (const located of blocks.filter(({ blockIndices }) => blockIndices === undefined)) {
    const { id, stamp, length } = fromLocatedBlock(located);
    const replica = located.locs
      .map((location) => world.datanodeAt(location.id))
      .flatMap((node) => (node.answers(endpoint) && node.replicas.get(id)) || [])
      .find((each) => each.stamp >= stamp && each.text.length >= length);
    if (replica !== undefined) world.blockChecker.read(id, replica.text.slice(0, length), beganMs);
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
    const writer = new SimBlockWriter(worker, { src, fileId }, added.block);
    const failed = writer.create();
    if (added.block.locs.length > 0 && failed.length === 0) return yield* writer.write();
    excludeNodes.push(...failed);
    const abandon = { b: toBlockProto(fromLocatedBlock(added.block)), src, holder: clientName, fileId };
    if (isFailure(yield* callNamenode('abandonBlock', abandon))) return undefined;
  }
  return undefined;
}
