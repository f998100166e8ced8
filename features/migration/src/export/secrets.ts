import type { StoreReader } from '@rfs/base/store';
import type { TokenSigner } from '@rfs/namenode/clients';
import { exportApacheSecretManagerState, listTokens } from '@rfs/namenode/namespace';
import { ImageKey, ImageToken, type ImageWriter, SecretsHeader } from '../apache/image/index.js';

type Secrets = Pick<ReturnType<typeof exportApacheSecretManagerState>, 'keys' | 'tokens'>;

/**
 * Fills the section SECRET_MANAGER with the delegation tokens and the keys that have signed them. Apache computes their
 * passwords again. Without a signer the image has neither.
 */
export function writeSecretManagerSection(
  image: ImageWriter,
  store: StoreReader,
  signer: TokenSigner | undefined,
): void {
  const stored = exportApacheSecretManagerState(store);
  const parts = signer === undefined ? [] : [stored, derivedSecrets(store, signer, stored)];
  const keys = parts.flatMap((part) => part.keys);
  const tokens = parts.flatMap((part) => part.tokens);
  image.add(SecretsHeader, {
    currentId: keys.reduce((highest, { id }) => Math.max(highest, id >>> 0), 0),
    tokenSequenceNumber: stored.lastSequenceNumber >>> 0,
    numKeys: keys.length,
    numTokens: tokens.length,
  });
  for (const { id, expiryMs, key } of keys) image.add(ImageKey, { id: id >>> 0, expiryDate: expiryMs, key });
  for (const { issueDateMs, maxDateMs, expiryMs, ...rest } of tokens) {
    const unsigned = { sequenceNumber: rest.sequenceNumber >>> 0, masterKeyId: rest.masterKeyId >>> 0 };
    image.add(ImageToken, { ...rest, ...unsigned, issueDate: issueDateMs, maxDate: maxDateMs, expiryDate: expiryMs });
  }
}

/** The tokens that were issued outside a trial, with keys derived from the cluster secret. */
function derivedSecrets(store: StoreReader, signer: TokenSigner, stored: Secrets): Secrets {
  const expiries = new Map<number, number>();
  const tokens = listTokens(store, 0, Number.POSITIVE_INFINITY).found.flatMap((row) => {
    const masterKeyId = signer.keyIdAt(row.issueDateMs);
    if (row.apache !== undefined || stored.keys.some(({ id }) => id === masterKeyId)) return [];
    expiries.set(masterKeyId, Math.max(row.maxDateMs, expiries.get(masterKeyId) ?? 0));
    // The row does not say whether the issuer was a proxy user or a superuser, so both identifiers are tried. No client
    // has the password of the wrong one.
    return ['', ...row.issuers].map((realUser) => ({ ...row, realUser, masterKeyId }));
  });
  return { tokens, keys: Array.from(expiries, ([id, expiryMs]) => ({ id, expiryMs, key: signer.derivedKey(id) })) };
}
