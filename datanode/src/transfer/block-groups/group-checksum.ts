import type { FairWorkQueue } from '@rfs/base/collections';
import { md5OfChecksums } from '@rfs/client/checksums';
import { requireSupportedEcCodec } from '@rfs/client/erasure-coder';
import { internalBlocksOf } from '@rfs/client/reading';
import {
  countNonEmptyDataBlocks,
  type ErasureCodingPolicy,
  ecPolicyFromProto,
  internalBlockBytes,
  MAX_INTERNAL_BLOCKS,
} from '@rfs/protocol/erasure-coding';
import {
  type BlockChecksumOptionsProto,
  BlockChecksumTypeProto,
  BlockOpResponseProto,
  type ChecksumTypeProto,
  type LocatedBlockProto,
  type OpBlockChecksumResponseProto,
  type OpBlockGroupChecksumProto,
  Status,
} from '@rfs/protocol/messages';
import { blockTokenGrantOf } from '@rfs/protocol/tokens';
import type { DataConnection } from '@rfs/protocol/transfer';
import { type ChecksumFormat, checksumBytesPerChunk, checksumsOf } from '../../store/index.js';
import { combineChunkChecksums } from '../sending/block-checksum.js';
import type { DataTransferDeps } from '../service.js';
import { type DecodedBlockRange, decodeMissingInternalBlocks } from './decode-internal-blocks.js';
import { type RemoteBlockReaders, toLocatedBlockGroup } from './remote-internal-blocks.js';

/**
 * The limits of one worker on decodings, each of which needs memory for several stripes. A client that is refused tries
 * the next datanode.
 */
export const DECODING_LIMITS = { maxRunning: 2, maxRunningPerCaller: 1, maxWaiting: 256 };
/** Every internal block may have a second replica while it is moved. */
const MAX_LOCATIONS = 2 * MAX_INTERNAL_BLOCKS;

/**
 * A checksum request for the first `requestedBytes` bytes of a group, with the options for each internal data block.
 */
interface Query {
  readonly group: LocatedBlockProto;
  readonly policy: ErasureCodingPolicy;
  readonly requestedBytes: number;
  readonly options: BlockChecksumOptionsProto;
}

/** Computes the checksum of a missing internal block. */
type Decoder = (query: Query, index: number) => Promise<OpBlockChecksumResponseProto>;

/** BLOCK_GROUP_CHECKSUM (DataXceiver.blockGroupChecksum). The internal blocks are read with the tokens of the client. */
export async function serveBlockGroupChecksum(
  service: DataTransferDeps,
  connection: DataConnection,
  request: OpBlockGroupChecksumProto,
  decodings: FairWorkQueue,
): Promise<void> {
  const caller = blockTokenGrantOf(request.header.token).user ?? connection.remoteAddress;
  const isWanted = (): boolean => !connection.isLost;
  const busy = () => new Error('too many internal blocks are being decoded here');
  const decode: Decoder = (query, index) =>
    decodings.run(caller, isWanted, () => decodeInternalBlockChecksum(service, query, index, isWanted), busy);
  const response = await groupChecksum(service, request, decode).then(
    (checksumResponse) => ({ status: Status.SUCCESS, checksumResponse }),
    (error: Error) => ({ status: Status.ERROR, message: error.message }),
  );
  connection.sendMessage(BlockOpResponseProto, response);
  connection.end();
}

/**
 * Combines the checksums of the internal data blocks (BlockChecksumHelper.BlockGroupNonStripedChecksumComputer): the
 * MD5 of their MD5s, or the CRC of the data from the CRCs of its cells.
 */
async function groupChecksum(
  service: DataTransferDeps,
  request: OpBlockGroupChecksumProto,
  decode: Decoder,
): Promise<OpBlockChecksumResponseProto> {
  const { internalBlocks: remote, isPeer } = service;
  const query = queryOf(request);
  for (const { id } of query.group.locs) {
    const isInCluster = (await isPeer(id.ipAddr, id.xferPort)) && (await isPeer(id.hostName, id.xferPort));
    if (!isInCluster) throw new Error(`no namenode knows a datanode at ${id.hostName}/${id.ipAddr}:${id.xferPort}`);
  }
  const { policy, requestedBytes, options } = query;
  const responses: OpBlockChecksumResponseProto[] = [];
  for (let index = 0; index < Math.max(1, countNonEmptyDataBlocks(policy, requestedBytes)); index++) {
    responses.push((await requestInternalBlockChecksum(remote, query, index)) ?? (await decode(query, index)));
  }
  const first = responses[0]!;
  if (responses.some(({ bytesPerCrc, crcType }) => bytesPerCrc !== first.bytesPerCrc || crcType !== first.crcType)) {
    throw new Error('the internal blocks have different kinds of checksums');
  }
  const checksums = responses.map(({ blockChecksum }) => blockChecksum);
  const isComposite = options.blockChecksumType === BlockChecksumTypeProto.COMPOSITE_CRC;
  const blockChecksum = isComposite ? await crcOfCells(query, first, checksums) : md5OfChecksums(checksums);
  return { ...first, blockChecksum, blockChecksumOptions: request.blockChecksumOptions };
}

function queryOf(request: OpBlockGroupChecksumProto): Query {
  const { header, datanodes, blockIndices, blockTokens, requestedNumBytes: requestedBytes } = request;
  const policy = ecPolicyFromProto(request.ecPolicy);
  requireSupportedEcCodec(policy);
  if (
    requestedBytes < 0 ||
    requestedBytes > (header.block.numBytes ?? 0) ||
    datanodes.datanodes.length > MAX_LOCATIONS
  ) {
    throw new Error('the request does not fit its block group');
  }
  const group = toLocatedBlockGroup(header.block, datanodes.datanodes, Uint8Array.from(blockIndices), blockTokens);
  return {
    group,
    policy,
    requestedBytes,
    options: { ...request.blockChecksumOptions, stripeLength: policy.cellSizeBytes },
  };
}

/** Requests the checksum of an internal block. Returns undefined if no datanode that stores it responds. */
async function requestInternalBlockChecksum(
  remote: RemoteBlockReaders,
  { group, policy, requestedBytes, options }: Query,
  index: number,
): Promise<OpBlockChecksumResponseProto | undefined> {
  for (const replica of internalBlocksOf(group, policy)[index]!) {
    const response = await remote.checksum(replica, internalBlockBytes(policy, requestedBytes, index), options);
    if (typeof response !== 'string') return response;
  }
  return undefined;
}

/** Computes the checksum of a missing internal block by decoding it (StripedBlockChecksumReconstructor). */
async function decodeInternalBlockChecksum(
  { internalBlocks: remote }: DataTransferDeps,
  { group, policy, requestedBytes, options }: Query,
  index: number,
  isWanted: () => boolean,
): Promise<OpBlockChecksumResponseProto> {
  // No internal block has the index MAX_INTERNAL_BLOCKS, so this excludes the unresponsive replicas.
  const blockIndices = group.blockIndices?.map((each) => (each === index ? MAX_INTERNAL_BLOCKS : each));
  // The locations come from a client, so read failures are not reported as corruption.
  const reader = remote.reader({ ...group, blockIndices }, policy, () => {}, 'block-group-checksum');
  try {
    const ranges = decodeMissingInternalBlocks(reader, [index]);
    const { value: first } = await ranges.next();
    if (!first) throw new Error(`internal block ${index} is empty`);
    const { format } = first;
    const lengthBytes = internalBlockBytes(policy, requestedBytes, index);
    const chunks = Math.ceil(internalBlockBytes(policy, group.b.numBytes ?? 0, index) / format.bytesPerChecksum);
    return {
      bytesPerCrc: format.bytesPerChecksum,
      crcPerBlock: checksumBytesPerChunk(format) === 0 ? 0 : chunks,
      blockChecksum: await combineChunkChecksums(
        chunkChecksums(first, whileWanted(ranges, isWanted), lengthBytes),
        lengthBytes,
        format,
        options,
      ),
      crcType: format.type as ChecksumTypeProto,
    };
  } finally {
    reader.close();
  }
}

async function* chunkChecksums(
  first: DecodedBlockRange,
  rest: AsyncIterable<DecodedBlockRange>,
  lengthBytes: number,
): AsyncGenerator<Buffer> {
  const of = ({ format, cells, offset }: DecodedBlockRange) =>
    checksumsOf(format, cells[0]!.subarray(0, lengthBytes - offset));
  yield of(first);
  for await (const chunk of rest) {
    if (chunk.offset >= lengthBytes) return;
    yield of(chunk);
  }
}

/**
 * Composes the CRC of a group's data. `ofInternalBlocks` has a CRC for each cell of each internal block. In file order, the
 * cells are treated like large chunks.
 */
function crcOfCells(
  { policy, requestedBytes }: Query,
  { crcType }: OpBlockChecksumResponseProto,
  ofInternalBlocks: readonly Uint8Array[],
): Promise<Uint8Array> {
  const { dataUnits, cellSizeBytes } = policy;
  for (const [index, crcs] of ofInternalBlocks.entries()) {
    const cells = Math.max(1, Math.ceil(internalBlockBytes(policy, requestedBytes, index) / cellSizeBytes));
    if (crcs.length !== 4 * cells)
      throw new Error(`internal block ${index} has ${crcs.length / 4} cells instead of ${cells}`);
  }
  const inOrder = Buffer.alloc(4 * Math.ceil(requestedBytes / cellSizeBytes));
  for (let at = 0; at < inOrder.length; at++) {
    const cell = at >> 2;
    inOrder[at] = ofInternalBlocks[cell % dataUnits]![4 * Math.floor(cell / dataUnits) + (at & 3)]!;
  }
  const format = { type: crcType, bytesPerChecksum: cellSizeBytes } as ChecksumFormat;
  return combineChunkChecksums([inOrder], requestedBytes, format, {
    blockChecksumType: BlockChecksumTypeProto.COMPOSITE_CRC,
  });
}

async function* whileWanted<T>(items: AsyncIterable<T>, isWanted: () => boolean): AsyncGenerator<T, void> {
  for await (const item of items) {
    if (!isWanted()) throw new Error('the client has disconnected');
    yield item;
  }
}
