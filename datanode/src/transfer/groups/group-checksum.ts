import { md5OfChecksums } from '@rfs/client/checksums';
import { requireCodec } from '@rfs/client/coder';
import { unitsOf } from '@rfs/client/reading';
import {
  type ErasureCodingPolicy,
  internalBlockBytes,
  MAX_UNITS,
  policyFromMessage,
  usedDataUnits,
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
import { type ChecksumFormat, checksumBytes, checksumsOf } from '../../store/index.js';
import { summarize } from '../sending/block-checksum.js';
import type { TransferService } from '../service.js';
import type { Connection } from '../wire/connection.js';
import { type RebuiltPart, rebuild } from './rebuild.js';
import { locatedGroup, type RemoteInternalBlocks } from './remote-internal-blocks.js';

/** Each needs the memory of some stripes. A client that is refused asks the next datanode. */
const MAX_DECODING = 8;
/** Every internal block may have a second replica while it is moved. */
const MAX_LOCATIONS = 2 * MAX_UNITS;

/** The first `requestedBytes` bytes of a group, and the checksum that each data unit is asked for. */
interface Question {
  readonly group: LocatedBlockProto;
  readonly policy: ErasureCodingPolicy;
  readonly requestedBytes: number;
  readonly options: BlockChecksumOptionsProto;
}

/** BLOCK_GROUP_CHECKSUM (DataXceiver.blockGroupChecksum). The internal blocks are read with the tokens of the client. */
export async function checksumGroup(
  service: TransferService,
  connection: Connection,
  request: OpBlockGroupChecksumProto,
): Promise<void> {
  const answer = await groupChecksum(service, request).then(
    (checksumResponse) => ({ status: Status.SUCCESS, checksumResponse }),
    (error: Error) => ({ status: Status.ERROR, message: error.message }),
  );
  connection.sendMessage(BlockOpResponseProto, answer);
  connection.end();
}

/**
 * Combines the checksums of the data units (BlockChecksumHelper.BlockGroupNonStripedChecksumComputer): the MD5 of their
 * MD5s, or the CRC of the data from the CRCs of its cells.
 */
async function groupChecksum(
  service: TransferService,
  request: OpBlockGroupChecksumProto,
): Promise<OpBlockChecksumResponseProto> {
  const { units: remote, isPeer } = service;
  const question = questionOf(request);
  for (const { id } of question.group.locs) {
    const isInCluster = (await isPeer(id.ipAddr, id.xferPort)) && (await isPeer(id.hostName, id.xferPort));
    if (!isInCluster) throw new Error(`no namenode knows a datanode at ${id.hostName}/${id.ipAddr}:${id.xferPort}`);
  }
  const { policy, requestedBytes, options } = question;
  const answers: OpBlockChecksumResponseProto[] = [];
  for (let index = 0; index < Math.max(1, usedDataUnits(policy, requestedBytes)); index++) {
    answers.push((await askUnit(remote, question, index)) ?? (await decodeUnit(service, question, index)));
  }
  const first = answers[0]!;
  if (answers.some(({ bytesPerCrc, crcType }) => bytesPerCrc !== first.bytesPerCrc || crcType !== first.crcType)) {
    throw new Error('the internal blocks have different kinds of checksums');
  }
  const checksums = answers.map(({ blockChecksum }) => blockChecksum);
  const isComposite = options.blockChecksumType === BlockChecksumTypeProto.COMPOSITE_CRC;
  const blockChecksum = isComposite ? await crcOfCells(question, first, checksums) : md5OfChecksums(checksums);
  return { ...first, blockChecksum, blockChecksumOptions: request.blockChecksumOptions };
}

function questionOf(request: OpBlockGroupChecksumProto): Question {
  const { header, datanodes, blockIndices, blockTokens, requestedNumBytes: requestedBytes } = request;
  const policy = policyFromMessage(request.ecPolicy);
  requireCodec(policy);
  if (
    requestedBytes < 0 ||
    requestedBytes > (header.block.numBytes ?? 0) ||
    datanodes.datanodes.length > MAX_LOCATIONS
  ) {
    throw new Error('the request does not fit its block group');
  }
  const group = locatedGroup(header.block, datanodes.datanodes, Uint8Array.from(blockIndices), blockTokens);
  return {
    group,
    policy,
    requestedBytes,
    options: { ...request.blockChecksumOptions, stripeLength: policy.cellSizeBytes },
  };
}

/** Undefined when no datanode of the internal block answers. */
async function askUnit(
  remote: RemoteInternalBlocks,
  { group, policy, requestedBytes, options }: Question,
  index: number,
): Promise<OpBlockChecksumResponseProto | undefined> {
  for (const replica of unitsOf(group, policy)[index]!) {
    const answer = await remote.checksum(replica, internalBlockBytes(policy, requestedBytes, index), options);
    if (typeof answer !== 'string') return answer;
  }
  return undefined;
}

/** The answer that the datanode of a missing internal block would give (StripedBlockChecksumReconstructor). */
async function decodeUnit(
  { units: remote, counters }: TransferService,
  { group, policy, requestedBytes, options }: Question,
  index: number,
): Promise<OpBlockChecksumResponseProto> {
  if (counters.decodings >= MAX_DECODING) throw new Error('too many internal blocks are being decoded here');
  // No internal block has the index MAX_UNITS, so the replicas that did not answer are left out.
  const blockIndices = group.blockIndices?.map((each) => (each === index ? MAX_UNITS : each));
  // What a client has told is no reason to report a replica.
  const reader = remote.reader({ ...group, blockIndices }, policy, () => {});
  counters.add('decodings', 1);
  try {
    const parts = rebuild(reader, [index]);
    const { value: first } = await parts.next();
    if (!first) throw new Error(`unit ${index} is empty`);
    const { format } = first;
    const lengthBytes = internalBlockBytes(policy, requestedBytes, index);
    const chunks = Math.ceil(internalBlockBytes(policy, group.b.numBytes ?? 0, index) / format.bytesPerChecksum);
    return {
      bytesPerCrc: format.bytesPerChecksum,
      crcPerBlock: checksumBytes(format) === 0 ? 0 : chunks,
      blockChecksum: await summarize(chunkChecksums(first, parts, lengthBytes), lengthBytes, format, options),
      crcType: format.type as ChecksumTypeProto,
    };
  } finally {
    reader.close();
    counters.add('decodings', -1);
  }
}

async function* chunkChecksums(
  first: RebuiltPart,
  rest: AsyncIterable<RebuiltPart>,
  lengthBytes: number,
): AsyncGenerator<Buffer> {
  const of = ({ format, cells, offset }: RebuiltPart) =>
    checksumsOf(format, cells[0]!.subarray(0, lengthBytes - offset));
  yield of(first);
  for await (const part of rest) {
    if (part.offset >= lengthBytes) return;
    yield of(part);
  }
}

/**
 * `ofUnits` has a CRC for each cell of each internal block. In the order of the file, they are like the CRCs of large
 * chunks.
 */
function crcOfCells(
  { policy, requestedBytes }: Question,
  { crcType }: OpBlockChecksumResponseProto,
  ofUnits: readonly Uint8Array[],
): Promise<Uint8Array> {
  const { dataUnits, cellSizeBytes } = policy;
  for (const [index, crcs] of ofUnits.entries()) {
    const cells = Math.max(1, Math.ceil(internalBlockBytes(policy, requestedBytes, index) / cellSizeBytes));
    if (crcs.length !== 4 * cells) throw new Error(`unit ${index} has ${crcs.length / 4} cells instead of ${cells}`);
  }
  const inOrder = Buffer.alloc(4 * Math.ceil(requestedBytes / cellSizeBytes));
  for (let at = 0; at < inOrder.length; at++) {
    const cell = at >> 2;
    inOrder[at] = ofUnits[cell % dataUnits]![4 * Math.floor(cell / dataUnits) + (at & 3)]!;
  }
  const format = { type: crcType, bytesPerChecksum: cellSizeBytes } as ChecksumFormat;
  return summarize([inOrder], requestedBytes, format, { blockChecksumType: BlockChecksumTypeProto.COMPOSITE_CRC });
}
