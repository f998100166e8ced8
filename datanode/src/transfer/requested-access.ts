import {
  type BaseHeaderProto,
  AccessModeProto as Mode,
  type OpReplaceBlockProto,
  type OpTransferBlockProto,
  type OpWriteBlockProto,
  type TokenProto,
} from '@rfs/protocol/messages';
import type { BlockAccess } from '@rfs/protocol/tokens';

/** What a request wants to do, and the token that must allow it (the calls of DataXceiver.checkAccess). */
export interface RequestedAccess extends BlockAccess {
  readonly token: TokenProto | undefined;
}

const to = (mode: Mode, { block, token }: BaseHeaderProto): RequestedAccess => ({ block, token, mode });

/** Clients leave out storages, or send an empty id. */
const given = <Item>(items: readonly (Item | undefined)[]): Item[] => items.filter((item): item is Item => !!item);

export const toRead = (header: BaseHeaderProto): RequestedAccess => to(Mode.READ, header);

export const toCopy = (header: BaseHeaderProto): RequestedAccess => to(Mode.COPY, header);

export const toWrite = (request: OpWriteBlockProto): RequestedAccess => ({
  ...to(Mode.WRITE, request.header.baseHeader),
  storageTypes: given([request.storageType, ...request.targetStorageTypes]),
  storageIds: given([request.storageId, ...request.targetStorageIds]),
});

export const toTransfer = (request: OpTransferBlockProto): RequestedAccess => ({
  ...to(Mode.COPY, request.header.baseHeader),
  storageTypes: request.targetStorageTypes,
  storageIds: given(request.targetStorageIds),
});

export const toReplace = (request: OpReplaceBlockProto): RequestedAccess => ({
  ...to(Mode.REPLACE, request.header),
  storageTypes: given([request.storageType]),
  storageIds: given([request.storageId]),
});
