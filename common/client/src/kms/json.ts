import type { PerFileEncryptionInfoProto } from '@rfs/protocol/messages';

/** An encrypted data encryption key: the key of one file, encrypted with a version of its zone's key. */
export type Edek = PerFileEncryptionInfoProto;

const IV_BYTES = 16;
const KEY_BYTES = [16, 24, 32];

/** An EDEK in the form of KMSUtil.toJSON. */
export function edekToJson(keyName: string, { key, iv, ezKeyVersionName }: Edek): object {
  return {
    versionName: ezKeyVersionName,
    iv: Buffer.from(iv).toString('base64url'),
    encryptedKeyVersion: { name: keyName, versionName: 'EEK', material: Buffer.from(key).toString('base64url') },
  };
}

/**
 * Parses an EDEK in the form of KMSUtil.toJSON. Undefined if it is not a valid EDEK of this key. Hadoop sends both
 * alphabets of base64.
 */
export function edekFromJson(keyName: string, json: unknown): Edek | undefined {
  const { versionName, iv, encryptedKeyVersion } = Object(json);
  const { material } = Object(encryptedKeyVersion);
  if (typeof versionName !== 'string' || typeof iv !== 'string' || typeof material !== 'string') return undefined;
  const edek = { key: Buffer.from(material, 'base64'), iv: Buffer.from(iv, 'base64'), ezKeyVersionName: versionName };
  const isOfKey = versionName.slice(0, Math.max(0, versionName.lastIndexOf('@'))) === keyName;
  return isOfKey && edek.iv.length === IV_BYTES && KEY_BYTES.includes(edek.key.length) ? edek : undefined;
}
