// Delegation tokens that are also valid under Apache HDFS, because one of its master keys signs them: the tokens that
// were migrated with a cluster, and those issued during its trial. Such a key is accepted only for the identifiers
// stored in the rows.

import { encodeToBytes } from '@rfs/base/bytes';
import { isReservedTokenSequenceNumber } from '@rfs/base/ids';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { MasterKeyRecord, type TokenRecord } from '../../generated/command.js';
import { TablePrefix, tableKeyBounds } from '../rows/keys.js';
import {
  addToken,
  type DelegationTokenLookupId,
  lastTokenSequenceNumber,
  listTokens,
  MAX_TOKEN_NAME_LENGTH,
  raiseTokenSequenceNumber,
  readRow,
  removeToken,
  tokenRow,
} from './delegation-tokens.js';

/** The fields of Hadoop's identifier. `owner` and `realUser` may be Kerberos principals. */
export interface ApacheToken extends DelegationTokenLookupId {
  readonly owner: string;
  readonly renewer: string;
  readonly realUser: string;
  readonly maxDateMs: number;
  readonly masterKeyId: number;
}

/** The content of an fsimage's SECRET_MANAGER section. */
export interface ApacheSecretManagerState {
  readonly currentKeyId: number;
  readonly lastSequenceNumber: number;
  readonly keys: readonly MasterKeyRecord[];
  readonly tokens: readonly (ApacheToken & { readonly expiryMs: number })[];
}

/** Adds a master key, or replaces it (OP_UPDATE_MASTER_KEY). */
export function putTokenMasterKey(writer: StoreWriter, { id, expiryMs, key }: MasterKeyRecord): void {
  writer.put(keyOf(id), encodeToBytes(MasterKeyRecord, { id, expiryMs, key }));
}

export function findTokenMasterKey(store: StoreReader, id: number): MasterKeyRecord | undefined {
  return readRow(store, keyOf(id), MasterKeyRecord);
}

/** All master keys, in id order. Apache keeps about ten. */
export function listTokenMasterKeys(store: StoreReader): MasterKeyRecord[] {
  const ids: number[] = [];
  store.range(...tableKeyBounds(TablePrefix.MASTER_KEYS), (key) => ids.push(Buffer.from(key).readInt32BE(1)) > 0);
  return ids.map((id) => findTokenMasterKey(store, id) as MasterKeyRecord);
}

/** Removes the keys whose tokens have all expired before `timeMs`. */
export function removeExpiredMasterKeys(writer: StoreWriter, timeMs: number): void {
  for (const { id, expiryMs } of listTokenMasterKeys(writer)) if (expiryMs < timeMs) writer.delete(keyOf(id));
}

/**
 * Adds a token of Apache, or gives it a new expiry (OP_GET_DELEGATION_TOKEN, OP_RENEW_DELEGATION_TOKEN). The token's
 * master key must already be stored. Returns false, and the token is invalid, if its key is missing, a name is too
 * long for rfs, or its sequence number is reserved.
 * @param shortName the user name of a principal (hadoop.security.auth_to_local)
 */
export function putApacheToken(
  writer: StoreWriter,
  token: ApacheToken,
  expiryMs: number,
  shortName: (principal: string) => string,
): boolean {
  const { sequenceNumber, renewer, realUser, issueDateMs, maxDateMs, masterKeyId } = token;
  const owner = shortName(token.owner);
  const issuers = [realUser && shortName(realUser)].filter((name) => name !== '' && name !== owner);
  const key = findTokenMasterKey(writer, masterKeyId);
  const fits = [owner, renewer, ...issuers].every(({ length }) => length <= MAX_TOKEN_NAME_LENGTH);
  if (key === undefined || !fits || owner === '' || isReservedTokenSequenceNumber(sequenceNumber)) return false;
  cancelApacheToken(writer, token);
  retainMasterKeyUntil(writer, key, maxDateMs);
  const apache = { owner: token.owner, realUser, masterKeyId };
  addToken(writer, sequenceNumber, { owner, renewer, issuers, issueDateMs, maxDateMs, expiryMs, apache });
  raiseTokenSequenceNumber(writer, sequenceNumber, issueDateMs);
  return true;
}

/** OP_CANCEL_DELEGATION_TOKEN */
export function cancelApacheToken(writer: StoreWriter, { sequenceNumber }: DelegationTokenLookupId): void {
  const row = tokenRow(writer, sequenceNumber);
  if (row !== undefined) removeToken(writer, sequenceNumber, row);
}

/** Retains a master key until at least `timeMs`, because Apache renews a token only while it has the token's key. */
export function retainMasterKeyUntil(writer: StoreWriter, key: MasterKeyRecord, timeMs: number): void {
  if (key.expiryMs < timeMs) putTokenMasterKey(writer, { ...key, expiryMs: timeMs });
}

/** The identifier of the token in this row, if Apache's key signs it. */
export function apacheTokenOf(sequenceNumber: number, row: TokenRecord | undefined): ApacheToken | undefined {
  if (row?.apache === undefined) return undefined;
  const { renewer, issueDateMs, maxDateMs, apache } = row;
  return { ...apache, renewer, issueDateMs, maxDateMs, sequenceNumber };
}

/**
 * For the export to Apache HDFS: the keys, and the tokens that are neither cancelled nor revoked and that Apache can
 * verify.
 */
export function exportApacheSecretManagerState(store: StoreReader): ApacheSecretManagerState {
  const keys = listTokenMasterKeys(store);
  const tokens = listTokens(store, 0, Number.POSITIVE_INFINITY).found.flatMap((row) => {
    const token = apacheTokenOf(row.sequenceNumber, row);
    return token && keys.some(({ id }) => id === token.masterKeyId) ? [{ ...token, expiryMs: row.expiryMs }] : [];
  });
  return { currentKeyId: keys.at(-1)?.id ?? 0, lastSequenceNumber: lastTokenSequenceNumber(store), keys, tokens };
}

function keyOf(id: number): Uint8Array {
  const key = Buffer.alloc(5, TablePrefix.MASTER_KEYS);
  key.writeInt32BE(id | 0, 1);
  return key;
}
