import { ByteReader, type Codec, encodeToBytes } from '@rfs/base/bytes';
import { nextTokenSequenceNumber } from '@rfs/base/ids';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { EVERY_USER } from '@rfs/protocol/attributes';
import { TokenOwnerRecord, TokenRecord } from '../../generated/command.js';
import { TablePrefix } from '../rows/keys.js';
import { visitRowsInSteps } from '../rows/table-walk.js';

/** The longest name of a token's owner, renewer or real user, in UTF-16 units. As UTF-8 it fits into a key. */
export const MAX_TOKEN_NAME_LENGTH = 160;

/**
 * What identifies a delegation token in the table. A restored backup may reuse a sequence number, but not with the same
 * issue date.
 */
export interface DelegationTokenLookupId {
  readonly sequenceNumber: number;
  readonly issueDateMs: number;
}

/** The row with the number of the newest token, and the latest issue date of all. */
const LAST_NUMBER_KEY = Uint8Array.of(TablePrefix.TOKENS);
const NO_OWNER: TokenOwnerRecord = { count: 0, revokedAtMs: 0 };

/** The row of a token that was issued, and neither cancelled nor revoked. It may have expired. */
export function findToken(
  store: StoreReader,
  { sequenceNumber, issueDateMs }: DelegationTokenLookupId,
): TokenRecord | undefined {
  const row = tokenRow(store, sequenceNumber);
  return row?.issueDateMs !== issueDateMs || areUserCredentialsRevoked(store, [row.owner, ...row.issuers], issueDateMs)
    ? undefined
    : row;
}

/**
 * True when one of the users was revoked at or after `issueDateMs`, or when one of the names is too long to be valid.
 */
export function areUserCredentialsRevoked(store: StoreReader, users: readonly string[], issueDateMs: number): boolean {
  return users.some((user) => user.length > MAX_TOKEN_NAME_LENGTH) || issueDateMs <= lastRevocationMs(store, users);
}

/** When one of the users was last revoked; 0 for never. */
export function lastRevocationMs(store: StoreReader, users: readonly string[]): number {
  return [...users, EVERY_USER].reduce((last, user) => Math.max(last, readTokenOwnerRow(store, user).revokedAtMs), 0);
}

/** Invalidates all tokens and keys that were obtained with the user's credentials up to `timeMs`. */
export function revokeUserCredentials(writer: StoreWriter, user: string, timeMs: number): void {
  const row = readTokenOwnerRow(writer, user);
  const revokedAtMs = Math.max(row.revokedAtMs + 1, timeMs);
  writer.delete(revocationKey(row.revokedAtMs, user));
  writer.put(revocationKey(revokedAtMs, user), new Uint8Array(0));
  putOwner(writer, user, { ...row, revokedAtMs });
}

/**
 * The users who were last revoked at or after `sinceMs`, oldest first. Each `yield` ends a step. A user who is revoked
 * again in between may be listed twice.
 */
export function* revocationsSince(
  store: StoreReader,
  sinceMs: number,
): Generator<void, { user: string; revokedAtMs: number }[]> {
  const found: { user: string; revokedAtMs: number }[] = [];
  const from = revocationKey(Number.isSafeInteger(sinceMs) ? Math.max(0, sinceMs) : 0, '');
  yield* visitRowsInSteps(store, from, Uint8Array.of(TablePrefix.REVOCATIONS + 1), (key) => {
    const bytes = Buffer.from(key);
    found.push({ user: bytes.toString('utf8', 9), revokedAtMs: Number(bytes.readBigUInt64BE(1)) });
  });
  return found;
}

/**
 * The tokens that are not revoked, among the next `limit` rows after a sequence number. Negative numbers come last.
 * `lastNumber` is undefined when there are no more rows.
 */
export function listTokens(store: StoreReader, startAfter: number, limit: number) {
  const numbers: number[] = [];
  const from = tokenKey(Math.min((startAfter >>> 0) + 1, 2 ** 32 - 1));
  store.range(
    from,
    Uint8Array.of(TablePrefix.TOKENS + 1),
    (key) => numbers.push(Buffer.from(key).readInt32BE(1)) < limit,
  );
  const found = numbers
    .map((sequenceNumber) => ({ ...(tokenRow(store, sequenceNumber) as TokenRecord), sequenceNumber }))
    .filter(({ owner, issuers, issueDateMs }) => !areUserCredentialsRevoked(store, [owner, ...issuers], issueDateMs));
  return { found, lastNumber: numbers.length === limit ? numbers.at(-1) : undefined };
}

/** The number of stored tokens. It reads one row for each owner. */
export function countTokens(store: StoreReader): number {
  let total = 0;
  store.range(ownerKey(''), Uint8Array.of(TablePrefix.TOKEN_OWNERS + 1), (_key, value) => {
    total += TokenOwnerRecord.decode(new ByteReader(value), value.length).count;
    return true;
  });
  return total;
}

export function tokenRow(store: StoreReader, sequenceNumber: number): TokenRecord | undefined {
  return readRow(store, tokenKey(sequenceNumber), TokenRecord);
}

export function readTokenOwnerRow(store: StoreReader, owner: string): TokenOwnerRecord {
  return readRow(store, ownerKey(owner), TokenOwnerRecord) ?? NO_OWNER;
}

function putOwner(writer: StoreWriter, owner: string, row: TokenOwnerRecord): void {
  if (row.count === 0 && row.revokedAtMs === 0) writer.delete(ownerKey(owner));
  else writer.put(ownerKey(owner), encodeToBytes(TokenOwnerRecord, row));
}

/** Issues the sequence number of a new token. */
export function allocateTokenSequenceNumber(writer: StoreWriter, issueDateMs: number): number {
  const number = nextTokenSequenceNumber(
    lastTokenSequenceNumber(writer),
    (each) => tokenRow(writer, each) !== undefined,
  );
  setLastTokenSequenceNumber(writer, number, issueDateMs);
  return number;
}

export function lastTokenSequenceNumber(store: StoreReader): number {
  const row = store.get(LAST_NUMBER_KEY);
  return row === undefined ? 0 : new ByteReader(row).int32();
}

/** Advances the counter past the sequence number of an imported token, in serial number arithmetic (RFC 1982). */
export function raiseTokenSequenceNumber(writer: StoreWriter, number: number, issueDateMs: number): void {
  const last = lastTokenSequenceNumber(writer);
  setLastTokenSequenceNumber(writer, ((number - last) | 0) > 0 ? number : last, issueDateMs);
}

/** Sets the counter of sequence numbers, and raises the latest issue date. */
export function setLastTokenSequenceNumber(writer: StoreWriter, number: number, issueDateMs = 0): void {
  const value = Buffer.alloc(12);
  value.writeInt32BE(number);
  value.writeBigUInt64BE(BigInt(Math.max(issueDateMs, latestTokenIssueDateMs(writer))), 4);
  writer.put(LAST_NUMBER_KEY, value);
}

/** The latest issue date of any token. It may be in the future, if the clock of an earlier leader was ahead. */
export function latestTokenIssueDateMs(store: StoreReader): number {
  const row = store.get(LAST_NUMBER_KEY);
  return row === undefined ? 0 : new ByteReader(row, 4).int64();
}

export function addToken(writer: StoreWriter, sequenceNumber: number, row: TokenRecord): void {
  writer.put(tokenKey(sequenceNumber), encodeToBytes(TokenRecord, row));
  writer.put(expiryKey(row.expiryMs, sequenceNumber), new Uint8Array(0));
  count(writer, row.owner, 1);
}

export function removeToken(writer: StoreWriter, sequenceNumber: number, row: TokenRecord): void {
  writer.delete(tokenKey(sequenceNumber));
  writer.delete(expiryKey(row.expiryMs, sequenceNumber));
  count(writer, row.owner, -1);
}

/** The sequence numbers of at most `limit` tokens that expired before `timeMs`, oldest first. */
export function expiredTokens(store: StoreReader, timeMs: number, limit: number): number[] {
  const found: number[] = [];
  store.range(Uint8Array.of(TablePrefix.TOKENS_BY_EXPIRY), expiryKey(timeMs, 0), (key) => {
    return found.push(Buffer.from(key).readInt32BE(9)) < limit;
  });
  return found;
}

function count(writer: StoreWriter, owner: string, more: number): void {
  const row = readTokenOwnerRow(writer, owner);
  putOwner(writer, owner, { ...row, count: row.count + more });
}

/** The decoded row with this key. */
export function readRow<Row>(store: StoreReader, key: Uint8Array, codec: Codec<Row>): Row | undefined {
  const value = store.get(key);
  return value === undefined ? undefined : codec.decode(new ByteReader(value), value.length);
}

function tokenKey(sequenceNumber: number): Uint8Array {
  const key = Buffer.alloc(5, TablePrefix.TOKENS);
  key.writeUInt32BE(sequenceNumber >>> 0, 1);
  return key;
}

function expiryKey(expiryMs: number, sequenceNumber: number): Uint8Array {
  const key = Buffer.alloc(13, TablePrefix.TOKENS_BY_EXPIRY);
  key.writeBigUInt64BE(BigInt(expiryMs), 1);
  key.writeInt32BE(sequenceNumber, 9);
  return key;
}

function revocationKey(timeMs: number, user: string): Uint8Array {
  const key = Buffer.alloc(9 + Buffer.byteLength(user), TablePrefix.REVOCATIONS);
  key.writeBigUInt64BE(BigInt(timeMs), 1);
  key.write(user, 9);
  return key;
}

function ownerKey(owner: string): Uint8Array {
  return Buffer.from(String.fromCharCode(TablePrefix.TOKEN_OWNERS) + owner, 'utf8');
}
