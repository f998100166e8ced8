import { isFailure } from '@rfs/base/failure';
import type { PublishFileResult } from '@rfs/namenode/namespace';
import { callTraitsOf, isMutatingRoute as isChangeRoute } from '@rfs/namenode/routing';
import type { ExtendedBlockProto, GetFileInfoResponseProto, LocatedBlockProto } from '@rfs/protocol/messages';
import { HdfsFileStatusProto_FileType as FileType } from '@rfs/protocol/messages';
import type { ClientMethod } from '@rfs/protocol/service';
import { formatBlockOutcome, formatPublishResult } from '../model/commands.js';
import { REFUSED_OUTCOME } from '../model/model-blocks.js';
import { formatEdek, formatModelFileStatus } from '../model/model-files.js';

const POOL = 'BP-sim';

/** Users that are not superusers, and their groups (hadoop.user.group.static.mapping.overrides). */
const GROUPS = { ann: ['staff'], bob: ['staff', 'guests'] };
export const SIM_SUPERUSER = 'sim';
export const USER_GROUP_MAPPING = [
  `${SIM_SUPERUSER}=supergroup`,
  ...Object.entries(GROUPS).map(([user, groups]) => `${user}=${groups}`),
].join(';');
const USERS = [SIM_SUPERUSER, 'ann', SIM_SUPERUSER, 'bob'];

export function userOfSimClient(client: number): string {
  return USERS[client % USERS.length]!;
}

/** A call of ClientProtocol. */
export interface ClientProtocolCall {
  readonly method: ClientMethod;
  readonly request: unknown;
}

/** A block in the form that clients use in calls. */
export function toExtendedBlock(id: number, stamp: number, lengthBytes: number): ExtendedBlockProto {
  return { poolId: POOL, blockId: id, generationStamp: stamp, numBytes: lengthBytes };
}

/** The answer to a change or to getFileInfo, as the text that the log and the model use. */
export function formatCallResponse(method: ClientMethod, response: unknown): string {
  if (isFailure(response)) return `${REFUSED_OUTCOME} ${response.code}`;
  switch (method) {
    case 'create':
      return `file ${(response as { fs: { fileId: number } }).fs.fileId}`;
    case 'addCacheDirective':
      return `directive ${(response as { id: number }).id}`;
    case 'addBlock':
      return located('block', (response as { block: LocatedBlockProto }).block);
    case 'append':
      return located('appended', (response as { block?: LocatedBlockProto }).block);
    case 'updateBlockForPipeline':
      return `stamp ${(response as { block: LocatedBlockProto }).block.b.generationStamp}`;
    case 'rfsPublish':
      return formatPublishResult(response as PublishFileResult);
    case 'getFileInfo':
      return fileText(response as GetFileInfoResponseProto);
    default:
      return String((response as { result?: boolean }).result ?? true);
  }
}

/** Returns true when a repeated call must get the same answer again. */
export function needsRetryCache(method: ClientMethod, response: string): boolean {
  return callTraitsOf(method).route === 'AT_MOST_ONCE' && response !== 'false' && !response.startsWith(REFUSED_OUTCOME);
}

export function isMutatingMethod(method: ClientMethod): boolean {
  return isChangeRoute(callTraitsOf(method).route);
}

function located(what: string, block: LocatedBlockProto | undefined): string {
  return formatBlockOutcome(what, block && { id: block.b.blockId, stamp: block.b.generationStamp });
}

function fileText({ fs }: GetFileInfoResponseProto): string {
  if (fs === undefined) return formatModelFileStatus(undefined);
  return formatModelFileStatus({
    isLink: false,
    isDirectory: fs.fileType === FileType.IS_DIR,
    id: fs.fileId ?? 0,
    owner: fs.owner,
    group: fs.group,
    mode: fs.permission.perm & 0o1777,
    mtimeMs: fs.modification_time,
    lengthBytes: fs.length,
    replication: fs.block_replication ?? 0,
    edek: fs.fileEncryptionInfo && formatEdek(fs.fileEncryptionInfo),
  });
}
