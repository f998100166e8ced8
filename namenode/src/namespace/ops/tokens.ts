import { failure } from '@rfs/protocol/exceptions';
import {
  CancelTokenCommand,
  CommandKind,
  IssueTokenCommand,
  RenewTokenCommand,
  RevokeTokensCommand,
  type TokenRecord,
} from '../../generated/command.js';
import { checkSafeMode, type OpContext } from '../batch/context.js';
import { command } from '../commands/command.js';
import { NO_INODE } from '../commands/footprint.js';
import { issuerRanges, limitRange, range, timeRange, tokenNameRange } from '../commands/ranges.js';
import { NOT_CACHED, SUCCESS } from '../commands/replies.js';
import type { Refusal } from '../refusal.js';
import { keepKeyUntil, masterKeys, removeExpiredKeys } from '../tokens/apache-tokens.js';
import {
  addToken,
  expiredTokens,
  findToken,
  lastRevocationMs,
  latestIssueDateMs,
  ownerRow,
  removeToken,
  revokeUser,
  takeSequenceNumber,
  tokenRow,
} from '../tokens/delegation-tokens.js';
import { removeS3Key, s3KeyIdsOf } from '../tokens/s3-keys.js';
import { runningTrial } from '../trial.js';

/** Each new token removes up to this many expired ones, so the table needs no cleaner. */
const EXPIRED_PER_ISSUE = 16;

/** The fields of a new token that the log assigns. */
export interface IssuedToken {
  readonly sequenceNumber: number;
  readonly issueDateMs: number;
  readonly maxDateMs: number;
  /** Set if the token is signed with an Apache master key. */
  readonly masterKeyId?: number;
}

const numberRange = range('sequence number of a token', 0, 2 ** 31 - 1, 'InvalidToken');
/** 100 years. */
const lifetimeRange = range('lifetime of a token in ms', 1, 36_525 * 86_400_000);

export const tokenCommands = {
  [CommandKind.ISSUE_TOKEN]: command({
    codec: IssueTokenCommand,
    ranges: (c) =>
      tokenNameRange(c.owner.length) ??
      tokenNameRange(c.renewer.length) ??
      tokenNameRange(c.apacheRealUser?.length ?? 0) ??
      issuerRanges(c.issuers) ??
      lifetimeRange(c.lifetimeMs) ??
      lifetimeRange(c.intervalMs) ??
      limitRange(c.limit),
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: issueToken,
  }),
  [CommandKind.RENEW_TOKEN]: command({
    codec: RenewTokenCommand,
    ranges: (c) => numberRange(c.sequenceNumber) ?? timeRange(c.issueDateMs) ?? lifetimeRange(c.intervalMs),
    footprint: () => NO_INODE,
    reply: NOT_CACHED,
    apply: renewToken,
  }),
  [CommandKind.CANCEL_TOKEN]: command({
    codec: CancelTokenCommand,
    ranges: (c) => numberRange(c.sequenceNumber) ?? timeRange(c.issueDateMs),
    footprint: () => NO_INODE,
    reply: SUCCESS,
    apply: cancelToken,
  }),
  [CommandKind.REVOKE_TOKENS]: command({
    codec: RevokeTokensCommand,
    ranges: (c) => tokenNameRange(c.owner.length),
    footprint: () => NO_INODE,
    reply: SUCCESS,
    apply: revokeTokens,
  }),
};

/** Adds a delegation token (AbstractDelegationTokenSecretManager.createPassword). */
function issueToken(context: OpContext, command: IssueTokenCommand): IssuedToken | Refusal {
  const refusal = checkSafeMode(context, 'Cannot issue delegation token');
  if (refusal !== undefined) return refusal;
  const { view } = context;
  const { writer, state } = view;
  const { owner, renewer, issuers, lifetimeMs, intervalMs, limit } = command;
  const expired = expiredTokens(writer, state.timeMs, EXPIRED_PER_ISSUE);
  const { count } = ownerRow(writer, owner);
  // While there are expired tokens the table does not grow, and the count may be too high.
  if (count >= limit && expired.length === 0) {
    const next = 'Cancel those of finished jobs, or raise rfs.namenode.delegation.token.max-per-user';
    return failure('IOException', `${owner} has ${count} delegation tokens already. ${next}`);
  }
  view.changes++;
  for (const number of expired) removeToken(writer, number, tokenRow(writer, number) as TokenRecord);
  const issueDateMs = Math.max(state.timeMs, lastRevocationMs(writer, [owner, ...issuers]) + 1);
  const sequenceNumber = takeSequenceNumber(writer, issueDateMs);
  const maxDateMs = issueDateMs + lifetimeMs;
  const expiryMs = Math.min(maxDateMs, issueDateMs + intervalMs);
  const apache = apacheFields(context, command, maxDateMs);
  addToken(writer, sequenceNumber, { owner, renewer, issuers, issueDateMs, maxDateMs, expiryMs, apache });
  return { sequenceNumber, issueDateMs, maxDateMs, ...(apache && { masterKeyId: apache.masterKeyId }) };
}

/**
 * During a trial, Apache's newest master key signs new tokens, so that they survive a rollback. After the trial,
 * Apache's keys expire.
 */
function apacheFields({ view }: OpContext, command: IssueTokenCommand, maxDateMs: number): TokenRecord['apache'] {
  const { writer, state } = view;
  if (runningTrial(writer) === undefined) {
    removeExpiredKeys(writer, state.timeMs);
    return undefined;
  }
  const { owner, apacheRealUser: realUser } = command;
  const key = masterKeys(writer).at(-1);
  if (key === undefined || realUser === undefined) return undefined;
  keepKeyUntil(writer, key, maxDateMs);
  return { owner, realUser, masterKeyId: key.id };
}

/** Extends the life of a token, and returns its new expiry in ms (AbstractDelegationTokenSecretManager.renewToken). */
function renewToken(context: OpContext, command: RenewTokenCommand): number | Refusal {
  const refusal = checkSafeMode(context, 'Cannot renew delegation token');
  if (refusal !== undefined) return refusal;
  const { view, caller } = context;
  const { timeMs } = view.state;
  const row = findToken(view.writer, command);
  if (row === undefined) return failure('InvalidToken', 'Renewal request for unknown token');
  if (row.expiryMs < timeMs) return failure('InvalidToken', `${caller.user} tried to renew an expired token`);
  if (row.renewer === '') {
    return failure('AccessControlException', `${caller.user} tried to renew a token without a renewer`);
  }
  if (row.renewer !== caller.user) {
    return failure(
      'AccessControlException',
      `${caller.user} tries to renew a token with non-matching renewer ${row.renewer}`,
    );
  }
  const expiryMs = Math.max(row.expiryMs, Math.min(row.maxDateMs, timeMs + command.intervalMs));
  view.changes++;
  removeToken(view.writer, command.sequenceNumber, row);
  addToken(view.writer, command.sequenceNumber, { ...row, expiryMs });
  return expiryMs;
}

/** Removes a token for its owner or its renewer (AbstractDelegationTokenSecretManager.cancelToken). */
function cancelToken(context: OpContext, command: CancelTokenCommand): true | Refusal {
  const refusal = checkSafeMode(context, 'Cannot cancel delegation token');
  if (refusal !== undefined) return refusal;
  const { view, caller } = context;
  const row = findToken(view.writer, command);
  if (row === undefined) return failure('InvalidToken', 'Token not found');
  if (caller.user !== row.owner && caller.user !== row.renewer) {
    return failure('AccessControlException', `${caller.user} is not authorized to cancel the token`);
  }
  view.changes++;
  removeToken(view.writer, command.sequenceNumber, row);
  return true;
}

/**
 * Revokes all current tokens and S3 keys that a user owns or has obtained for others. Allowed in safe mode, because a
 * credential may have been stolen.
 */
function revokeTokens({ view }: OpContext, { owner }: RevokeTokensCommand): true {
  view.changes++;
  revokeUser(view.writer, owner, Math.max(view.state.timeMs, latestIssueDateMs(view.writer)));
  for (const accessKeyId of s3KeyIdsOf(view.writer, owner)) removeS3Key(view.writer, accessKeyId, owner);
  return true;
}
