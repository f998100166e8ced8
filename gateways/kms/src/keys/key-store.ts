import { randomBytes } from 'node:crypto';
import { createCipherAtOffset, type Edek, type KeyMetadata, type KmsKeySpec, OPENSSL_CIPHERS } from '@rfs/client/kms';
import { type ExceptionCode, refusalError } from '@rfs/protocol/exceptions';
import type { EncryptedJsonFile } from './master-key.js';

/** A key of encryption zones, with all its versions. */
export interface EncryptionZoneKey extends Omit<KeyMetadata, 'versions'> {
  /** The number of the oldest version. It is not 0 if a deleted key had the same name. */
  readonly firstVersion: number;
  /** The bytes of the versions in base64, from the oldest on. */
  readonly materials: readonly string[];
}

export interface KeyVersion {
  readonly key: EncryptionZoneKey;
  /** name@number */
  readonly versionName: string;
  readonly material: Buffer;
}

interface Stored {
  readonly keys: readonly EncryptionZoneKey[];
  /**
   * For each deleted key, the number after its last version. A new key with its name continues there. Otherwise the
   * files of the old key would be decrypted to garbage, without an error.
   */
  readonly deleted: readonly (readonly [name: string, nextVersion: number])[];
}

/** The maximum number of key versions, because every change rewrites the whole key file. */
const MAX_VERSIONS = 100_000;
const MAX_METADATA_BYTES = 4096;
/** Hadoop's key stores refuse upper case too. Such names are safe in URLs, XML and logs. */
const KEY_NAME = /^[a-z0-9_][a-z0-9_.:+= -]{0,254}$/;
const IV_BYTES = 16;

function refuse(code: ExceptionCode, text: string): never {
  throw refusalError(code, text);
}

/**
 * The keys of a KMS (KeyProviderCryptoExtension). A change is on disk before anybody can use it. The methods throw a
 * FailureError for a bad request, and the error of the disk when it fails.
 */
export class KeyStore {
  private readonly file: EncryptedJsonFile<Stored>;
  private keys: ReadonlyMap<string, EncryptionZoneKey>;
  private deleted: ReadonlyMap<string, number>;

  /** Throws StartRefused. */
  constructor(file: EncryptedJsonFile<Stored>) {
    const stored = file.read();
    this.file = file;
    this.keys = new Map(stored?.keys.map((key) => [key.name, key]));
    this.deleted = new Map(stored?.deleted);
    if (stored === undefined) this.save(this.keys);
  }

  names(): string[] {
    return [...this.keys.keys()].sort();
  }

  get(name: string): EncryptionZoneKey | undefined {
    return this.keys.get(name);
  }

  /** The versions of a key, oldest first; empty for an unknown key. */
  versionsOf(name: string): KeyVersion[] {
    const key = this.keys.get(name);
    return key?.materials.map((_, at) => versionAt(key, at)) ?? [];
  }

  current(name: string): KeyVersion | undefined {
    const key = this.keys.get(name);
    return key && versionAt(key, key.materials.length - 1);
  }

  version(versionName: string): KeyVersion | undefined {
    const [, name = '', number] = /^(.*)@(0|[1-9]\d*)$/.exec(versionName) ?? [];
    const key = this.keys.get(name);
    const at = Number(number) - (key?.firstVersion ?? 0);
    return key?.materials[at] === undefined ? undefined : versionAt(key, at);
  }

  /** Without `material`, the first version is random. */
  create(wanted: KmsKeySpec, material: Buffer | undefined, nowMs: number): KeyVersion {
    const { name, cipher, length } = wanted;
    if (!KEY_NAME.test(name)) {
      refuse('IllegalArgumentException', 'A key name must consist of up to 255 lowercase letters, digits and _.:+=-');
    }
    if (this.keys.has(name)) refuse('IOException', `Key ${name} already exists`);
    if (OPENSSL_CIPHERS.get(cipher)?.(length) === undefined) {
      const known = 'AES/CTR/NoPadding with 128, 192 or 256 bits, or SM4/CTR/NoPadding with 128';
      refuse('IllegalArgumentException', `A key must be ${known}`);
    }
    if (JSON.stringify(wanted).length > MAX_METADATA_BYTES) {
      refuse('IllegalArgumentException', `The description and the attributes may have ${MAX_METADATA_BYTES} bytes`);
    }
    const firstVersion = this.deleted.get(name) ?? 0;
    return this.addVersion({ ...wanted, created: nowMs, firstVersion, materials: [] }, material);
  }

  /** Adds a key version. Old versions are kept for the files that use them. */
  roll(name: string, material: Buffer | undefined): KeyVersion {
    return this.addVersion(this.newest(name).key, material);
  }

  delete(name: string): void {
    const { firstVersion, materials } = this.newest(name).key;
    const keys = new Map(this.keys);
    keys.delete(name);
    this.save(keys, new Map(this.deleted).set(name, firstVersion + materials.length));
  }

  /** A new random key for a file, encrypted with the newest version. */
  generate(name: string): Edek {
    const version = this.newest(name);
    const iv = randomBytes(IV_BYTES);
    return { key: crypt(version, iv, randomBytes(version.material.length)), iv, ezKeyVersionName: version.versionName };
  }

  /** The key of a file in plain text. The version in the EDEK must be one of the key `name`. */
  decrypt(name: string, { key, iv, ezKeyVersionName }: Edek): Uint8Array {
    const version =
      this.version(ezKeyVersionName) ?? refuse('IllegalArgumentException', `'${ezKeyVersionName}' not found`);
    if (version.key.name !== name) {
      refuse('IllegalArgumentException', `KeyVersion '${ezKeyVersionName}' does not belong to the key '${name}'`);
    }
    return crypt(version, iv, key);
  }

  /** Re-encrypts a file's key with the newest key version. */
  reencrypt(name: string, edek: Edek): Edek {
    const plain = this.decrypt(name, edek);
    const version = this.newest(name);
    return { key: crypt(version, edek.iv, plain), iv: edek.iv, ezKeyVersionName: version.versionName };
  }

  private newest(name: string): KeyVersion {
    return this.current(name) ?? refuse('IOException', `Key ${name} does not exist`);
  }

  private addVersion(key: EncryptionZoneKey, material: Buffer = randomBytes(key.length / 8)): KeyVersion {
    if (8 * material.length !== key.length) {
      refuse('IOException', `Wrong key length. Required ${key.length}, but got ${8 * material.length}`);
    }
    let count = this.deleted.size;
    for (const { materials } of this.keys.values()) count += materials.length;
    if (count >= MAX_VERSIONS) refuse('IOException', `This KMS has reached its limit of ${MAX_VERSIONS} key versions`);
    this.save(new Map(this.keys).set(key.name, { ...key, materials: [...key.materials, material.toString('base64')] }));
    return this.newest(key.name);
  }

  private save(keys: ReadonlyMap<string, EncryptionZoneKey>, deleted = this.deleted): void {
    this.file.write({ keys: [...keys.values()], deleted: [...deleted] });
    this.keys = keys;
    this.deleted = deleted;
  }
}

function versionAt(key: EncryptionZoneKey, at: number): KeyVersion {
  const material = Buffer.from(key.materials[at] as string, 'base64');
  return { key, versionName: `${key.name}@${key.firstVersion + at}`, material };
}

/** Encrypts or decrypts the key of a file. The counter is the file's IV with all bits flipped (EncryptedKeyVersion.deriveIV). */
function crypt({ key, material }: KeyVersion, iv: Uint8Array, bytes: Uint8Array): Uint8Array {
  const algorithm = OPENSSL_CIPHERS.get(key.cipher)?.(key.length) as string;
  return createCipherAtOffset({ algorithm, key: material, iv: iv.map((byte) => byte ^ 0xff) }, 0)(bytes);
}
