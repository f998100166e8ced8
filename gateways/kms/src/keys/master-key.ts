import { createCipheriv, createDecipheriv, hkdfSync, randomBytes, scryptSync } from 'node:crypto';
import { dirname, join } from 'node:path';
import { makeDurableDirectory, nodeDisk, readPrivateText, writePrivateFile } from '@rfs/base/disk';
import { NewerRelease, StartRefused } from '@rfs/base/failure';

/** A JSON value on disk that only the holder of the master secret can read or change. */
export interface EncryptedJsonFile<T> {
  /**
   * Undefined when the file does not exist. Throws StartRefused when it is damaged or was sealed with another secret.
   */
  read(): T | undefined;
  /** Replaces the file atomically and durably. */
  write(value: T): void;
}

/** The content of a sealed file, see docs/contributing/formats/kms.md. Bytes are in base64. */
interface Envelope {
  readonly format: number;
  readonly salt: string;
  readonly nonce: string;
  readonly tag: string;
  readonly data: string;
}

const FORMAT = 1;
const CIPHER = 'aes-256-gcm';
const KEY_BYTES = 32;
const TAG_BYTES = 16;
const MIN_SECRET_LENGTH = 16;
/** The file that every directory of a KMS has. */
const KEYS_FILE = 'keys';

/** The key that is derived from the master secret. It encrypts the files of a directory, and signs tokens and cookies. */
export class MasterKey {
  private readonly directory: string;
  private readonly secretFile: string;
  private readonly salt: Buffer;
  private readonly key: Buffer;

  /** Makes a secret if there are neither keys nor a secret yet. Throws StartRefused. */
  constructor(directory: string, secretFile: string) {
    this.directory = directory;
    this.secretFile = secretFile;
    const existing = this.envelopeOf(KEYS_FILE);
    if (existing === undefined && readPrivateText(secretFile) === undefined) {
      makeDurableDirectory(nodeDisk, dirname(secretFile));
      writePrivateFile(secretFile, `${randomBytes(KEY_BYTES).toString('hex')}\n`);
    }
    const secret = readPrivateText(secretFile)?.trim();
    if (secret === undefined) {
      throw new StartRefused(`${directory} has keys, but their master secret ${secretFile} is missing. Restore it`);
    }
    if (secret.length < MIN_SECRET_LENGTH) {
      throw new StartRefused(`the master secret in ${secretFile} must have at least ${MIN_SECRET_LENGTH} characters`);
    }
    this.salt = existing === undefined ? randomBytes(16) : Buffer.from(existing.salt, 'base64');
    // The secret may be a human-chosen password, so key derivation is deliberately slow.
    this.key = scryptSync(secret, this.salt, KEY_BYTES);
  }

  /** Derives a subkey for one purpose. A subkey reveals nothing about the subkeys for other purposes. */
  derive(purpose: string): Buffer {
    return Buffer.from(hkdfSync('sha256', this.key, this.salt, purpose, KEY_BYTES));
  }

  /** The file with this name in the directory. Each has its own key, so one cannot be put in the place of another. */
  file<T>(name: typeof KEYS_FILE | 'tokens'): EncryptedJsonFile<T> {
    const key = this.derive(`file ${name}`);
    return { read: () => this.unseal(name, key), write: (value) => this.seal(name, key, value) };
  }

  private seal(name: string, key: Buffer, value: unknown): void {
    const nonce = randomBytes(12);
    const cipher = createCipheriv(CIPHER, key, nonce);
    const data = cipher.update(JSON.stringify(value), 'utf8').toString('base64');
    cipher.final();
    const envelope: Envelope = {
      format: FORMAT,
      salt: this.salt.toString('base64'),
      nonce: nonce.toString('base64'),
      tag: cipher.getAuthTag().toString('base64'),
      data,
    };
    writePrivateFile(join(this.directory, name), `${JSON.stringify(envelope)}\n`);
  }

  private unseal<T>(name: string, key: Buffer): T | undefined {
    const envelope = this.envelopeOf(name);
    if (envelope === undefined) return undefined;
    try {
      const decipher = createDecipheriv(CIPHER, key, Buffer.from(envelope.nonce, 'base64'), {
        authTagLength: TAG_BYTES,
      });
      decipher.setAuthTag(Buffer.from(envelope.tag, 'base64'));
      const plain = decipher.update(Buffer.from(envelope.data, 'base64'));
      decipher.final();
      return JSON.parse(plain.toString());
    } catch {
      throw new StartRefused(
        `${join(this.directory, name)} cannot be decrypted: ${this.secretFile} has another secret, or the file is ` +
          'damaged. Restore the right one from a backup',
      );
    }
  }

  private envelopeOf(name: string): Envelope | undefined {
    const path = join(this.directory, name);
    const text = readPrivateText(path);
    if (text === undefined) return undefined;
    const damaged = new StartRefused(`${path} is damaged. Restore it from a backup`);
    let envelope: Envelope;
    try {
      envelope = Object(JSON.parse(text));
    } catch {
      throw damaged;
    }
    if (envelope.format > FORMAT) throw new NewerRelease(`${path} has the format ${envelope.format}`, FORMAT);
    if (typeof envelope.salt !== 'string') throw damaged;
    return envelope;
  }
}
