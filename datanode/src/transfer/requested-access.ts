import {
  type BaseHeaderProto,
  AccessModeProto as Mode,
  type OpReadBlockProto,
  type OpReplaceBlockProto,
  type OpTransferBlockProto,
  type OpWriteBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  type TokenProto,
} from '@rfs/protocol/messages';
import { ACCESS_MODE_BY_OPERATION, type BlockAccessRequest, type BlockOperation } from '@rfs/protocol/tokens';

/** What a request wants to do, and the token that must allow it (the calls of DataXceiver.checkAccess). */
export interface RequestedAccess extends BlockAccessRequest {
  readonly block: BaseHeaderProto['block'];
  readonly token: TokenProto | undefined;
  /** For a write: another datanode precedes this one in the pipeline. */
  readonly hasUpstream?: boolean;
}

/** A request that only datanodes and the balancer may send. */
export const daemonOnlyAccess = (mode: Mode, { block, token }: BaseHeaderProto): RequestedAccess => ({
  block,
  token,
  mode,
  use: undefined,
});

function byUser(
  operation: BlockOperation,
  { block, token }: BaseHeaderProto,
  endBytes: number,
  generationStamp = block.generationStamp,
): RequestedAccess {
  return { block, token, mode: ACCESS_MODE_BY_OPERATION[operation], use: { operation, generationStamp, endBytes } };
}

/** The stages of a client's pipeline. The others are those of a copy from a datanode. */
const OPERATION_OF_STAGE: Partial<Record<Stage, BlockOperation>> = {
  [Stage.PIPELINE_SETUP_CREATE]: 'create',
  [Stage.PIPELINE_SETUP_APPEND]: 'append',
  [Stage.PIPELINE_SETUP_APPEND_RECOVERY]: 'recover',
  [Stage.PIPELINE_SETUP_STREAMING_RECOVERY]: 'recover',
  [Stage.PIPELINE_CLOSE_RECOVERY]: 'recover',
};

/** Drops missing and empty storage ids, both of which clients send. */
const given = <Item>(items: readonly (Item | undefined)[]): Item[] => items.filter((item): item is Item => !!item);

/** @param endBytes where the range ends. By default it is the block, with the length that the request names */
export const requiredAccessForRead = (
  header: BaseHeaderProto,
  endBytes = header.block.numBytes ?? 0,
): RequestedAccess => byUser('read', header, endBytes);

/** A negative length requests the rest of the replica. */
export const requiredAccessForRangeRead = ({ header, offset, len }: OpReadBlockProto): RequestedAccess =>
  requiredAccessForRead(header.baseHeader, len < 0 ? Number.POSITIVE_INFINITY : offset + len);

export function requiredAccessForWrite(request: OpWriteBlockProto): RequestedAccess {
  const { baseHeader, clientName } = request.header;
  const { numBytes = 0, generationStamp } = baseHeader.block;
  const operation = clientName === '' ? undefined : OPERATION_OF_STAGE[request.stage];
  const newStamp = request.latestGenerationStamp || generationStamp;
  return {
    storageTypes: given([request.storageType, ...request.targetStorageTypes]),
    storageIds: given([request.storageId, ...request.targetStorageIds]),
    hasUpstream: request.pipelineSize > request.targets.length + 1,
    ...(operation ? byUser(operation, baseHeader, numBytes, newStamp) : daemonOnlyAccess(Mode.WRITE, baseHeader)),
  };
}

/** The datanode sends its replica's length, regardless of the length in the request. */
export const requiredAccessForTransfer = (request: OpTransferBlockProto): RequestedAccess => ({
  ...byUser('transfer', request.header.baseHeader, 0),
  storageTypes: request.targetStorageTypes,
  storageIds: given(request.targetStorageIds),
});

export const requiredAccessForReplace = (request: OpReplaceBlockProto): RequestedAccess => ({
  ...daemonOnlyAccess(Mode.REPLACE, request.header),
  storageTypes: given([request.storageType]),
  storageIds: given([request.storageId]),
});
