import { encodeToBytes } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { S3KeyRecord } from '../../generated/command.js';
import { TablePrefix } from '../rows/keys.js';
import { areUserCredentialsRevoked, MAX_TOKEN_NAME_LENGTH, readRow } from './delegation-tokens.js';

/** The length of an access key id, as in AWS. */
export const ACCESS_KEY_ID_LENGTH = 20;
export const MAX_S3_KEYS_PER_USER = 100;

const ALL_KEYS = Buffer.of(TablePrefix.S3_KEYS);

/**
 * The row of a key that was created, and neither revoked itself nor with its issuer. `accessKeyId` need not be
 * validated.
 */
export function findS3Key(store: StoreReader, accessKeyId: string): S3KeyRecord | undefined {
  if (accessKeyId.length > ACCESS_KEY_ID_LENGTH) return undefined;
  const row = readRow(store, keyIn(ALL_KEYS, accessKeyId), S3KeyRecord);
  return row === undefined || areUserCredentialsRevoked(store, row.issuers, row.createdMs) ? undefined : row;
}

/** Like `findS3Key`, but undefined if the key has expired at `nowMs`, in ms since 1970. */
export function findValidS3Key(store: StoreReader, accessKeyId: string, nowMs: number): S3KeyRecord | undefined {
  const row = findS3Key(store, accessKeyId);
  return (row?.expiresMs ?? nowMs) < nowMs ? undefined : row;
}

/** At most `limit` access key ids after `startAfter`, sorted. */
export function listS3AccessKeyIds(store: StoreReader, startAfter: string, limit: number): string[] {
  return idsIn(store, ALL_KEYS, startAfter, limit);
}

/** All access key ids of a user, sorted. `user` need not be validated. */
export function s3AccessKeyIdsOfUser(store: StoreReader, user: string): string[] {
  return user.length > MAX_TOKEN_NAME_LENGTH ? [] : idsIn(store, keysOf(user), '', MAX_S3_KEYS_PER_USER);
}

export function addS3Key(writer: StoreWriter, accessKeyId: string, row: S3KeyRecord): void {
  writer.put(keyIn(ALL_KEYS, accessKeyId), encodeToBytes(S3KeyRecord, row));
  writer.put(keyIn(keysOf(row.user), accessKeyId), new Uint8Array(0));
}

export function removeS3Key(writer: StoreWriter, accessKeyId: string, user: string): void {
  writer.delete(keyIn(ALL_KEYS, accessKeyId));
  writer.delete(keyIn(keysOf(user), accessKeyId));
}

function idsIn(store: StoreReader, prefix: Buffer, startAfter: string, limit: number): string[] {
  const ids: string[] = [];
  const from = keyIn(prefix, `${startAfter.slice(0, ACCESS_KEY_ID_LENGTH)}\0`);
  // UTF-8 has no byte 0xff.
  const to = Buffer.of(...prefix, 0xff);
  store.range(from, to, (key) => ids.push(Buffer.from(key).toString('utf8', prefix.length)) < limit);
  return ids;
}

function keyIn(prefix: Buffer, accessKeyId: string): Buffer {
  return Buffer.of(...prefix, ...Buffer.from(accessKeyId));
}

function keysOf(user: string): Buffer {
  const name = Buffer.from(user);
  return Buffer.of(TablePrefix.S3_KEYS_BY_USER, name.length >> 8, name.length & 0xff, ...name);
}
