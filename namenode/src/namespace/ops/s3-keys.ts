import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, CreateS3KeyCommand, RevokeS3KeyCommand } from '../../generated/command.js';
import { checkSafeMode, type NamespaceOpContext } from '../batch/context.js';
import { defineCommand } from '../commands/command.js';
import { EMPTY_COMMAND_FOOTPRINT } from '../commands/footprint.js';
import { checkTokenIssuerLimits, checkTokenNameLength, createRangeCheck } from '../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC, TEXT_REPLY_CODEC } from '../commands/reply-codecs.js';
import type { Refusal } from '../refusal.js';
import { lastRevocationMs } from '../tokens/delegation-tokens.js';
import {
  ACCESS_KEY_ID_LENGTH,
  addS3Key,
  findS3Key,
  findValidS3Key,
  MAX_S3_KEYS_PER_USER,
  removeS3Key,
  s3AccessKeyIdsOfUser,
} from '../tokens/s3-keys.js';

const accessKeyIdRange = createRangeCheck('length of an access key id', 1, ACCESS_KEY_ID_LENGTH);
/** From a second to 100 years. */
const lifetimeRange = createRangeCheck('lifetime of an S3 key in ms', 1000, 36_525 * 86_400_000);

export const s3KeyCommands = {
  [CommandKind.CREATE_S3_KEY]: defineCommand({
    codec: CreateS3KeyCommand,
    ranges: (c) =>
      accessKeyIdRange(c.accessKeyId.length) ??
      checkTokenNameLength(c.user.length) ??
      checkTokenIssuerLimits(c.issuers) ??
      (c.lifetimeMs === undefined ? undefined : lifetimeRange(c.lifetimeMs)),
    footprint: () => EMPTY_COMMAND_FOOTPRINT,
    reply: TEXT_REPLY_CODEC,
    apply: createS3Key,
  }),
  [CommandKind.REVOKE_S3_KEY]: defineCommand({
    codec: RevokeS3KeyCommand,
    ranges: (c) => accessKeyIdRange(c.accessKeyId.length),
    footprint: () => EMPTY_COMMAND_FOOTPRINT,
    reply: SUCCESS_REPLY_CODEC,
    apply: revokeS3Key,
  }),
};

/** Adds an S3 key, and returns its id. */
function createS3Key(context: NamespaceOpContext, command: CreateS3KeyCommand): string | Refusal {
  const { accessKeyId, user, groups, issuers, lifetimeMs } = command;
  const refusal = checkSafeMode(context, 'Cannot create an S3 key');
  if (refusal !== undefined) return refusal;
  const { view } = context;
  const { writer, state } = view;
  if (findS3Key(writer, accessKeyId) !== undefined) return failure('IOException', `The S3 key ${accessKeyId} exists`);
  const ids = s3AccessKeyIdsOfUser(writer, user);
  // Remove the rows of keys that have expired, or that were revoked with their issuer.
  const ended = ids.filter((id) => findValidS3Key(writer, id, state.timeMs) === undefined);
  if (ids.length - ended.length >= MAX_S3_KEYS_PER_USER) {
    return failure(
      'IOException',
      `${user} has ${MAX_S3_KEYS_PER_USER} S3 keys already. Revoke those that are not used`,
    );
  }
  view.changes++;
  for (const id of ended) removeS3Key(writer, id, user);
  const createdMs = Math.max(state.timeMs, lastRevocationMs(writer, issuers) + 1);
  const expiresMs = lifetimeMs === undefined ? undefined : state.timeMs + lifetimeMs;
  addS3Key(writer, accessKeyId, { user, groups, issuers, createdMs, expiresMs });
  return accessKeyId;
}

/** Removes an S3 key. Safe mode does not prevent this, because the key may have been stolen. */
function revokeS3Key({ view }: NamespaceOpContext, { accessKeyId, user }: RevokeS3KeyCommand): true | Refusal {
  const row = findS3Key(view.writer, accessKeyId);
  if (row === undefined) return failure('FileNotFoundException', `There is no S3 key ${accessKeyId}`);
  if (user !== undefined && user !== row.user) {
    return failure('AccessControlException', `${user} may not revoke the S3 key ${accessKeyId} of another user`);
  }
  view.changes++;
  removeS3Key(view.writer, accessKeyId, row.user);
  return true;
}
