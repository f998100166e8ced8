// Java's own format for keystores (sun.security.provider.JavaKeyStore), which is Hadoop's default.
import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { ByteReader, ByteWriter } from '../bytes/index.js';
import { memberOf, valuesOf } from './der.js';

const MAGIC = 0xfeedfeed;
const VERSION = 2;
const PRIVATE_KEY = 1;
const TRUSTED_CERTIFICATE = 2;
export const DATE_BYTES = 8;
export const SHA1_BYTES = 20;
/** Java's default password. A trust store contains nothing secret and can be read without it. */
const TRUST_STORE_PASSWORD = 'changeit';

/** A trusted certificate, or an encrypted key with its chain. Certificates are PEM. */
interface Entry {
  readonly key: Buffer | undefined;
  readonly certificates: readonly string[];
}

/** True when a file begins like JKS. */
export function isJks(file: Buffer): boolean {
  return file.length >= 4 && file.readUInt32BE() === MAGIC;
}

/** A JKS file that trusts one certificate. Hadoop's clients cannot read PEM. */
export function jksTrustStore(der: Uint8Array): Uint8Array {
  const writer = new ByteWriter(1024);
  const writeUtf = (text: string): void => {
    writer.bytes(Uint8Array.of(0, text.length));
    writer.utf8(text);
  };
  for (const word of [MAGIC, VERSION, 1, TRUSTED_CERTIFICATE]) writer.uint32(word);
  writeUtf('rfs');
  writer.bytes(new Uint8Array(DATE_BYTES));
  writeUtf('X.509');
  writer.uint32(der.length);
  writer.bytes(der);
  writer.bytes(keystoreDigest(writer.written(), TRUST_STORE_PASSWORD));
  return writer.copy();
}

/** The digest at the end of a JKS or JCEKS file. */
export function keystoreDigest(content: Uint8Array, password: string): Buffer {
  return hashOf(password).update('Mighty Aphrodite').update(content).digest();
}

/** All certificates of a JKS file, as PEM. Throws when it is damaged. */
export function certificatesInJks(file: Buffer): string[] {
  return entriesOf(file).flatMap(({ certificates }) => certificates);
}

/** The only key of a JKS file and its chain, as PEM. Throws an Error that says what is wrong. */
export function keyInJks(file: Buffer, password: string): { readonly cert: string; readonly key: string } {
  const keys = entriesOf(file).filter(({ key }) => key !== undefined);
  const [entry] = keys;
  if (entry?.key === undefined || keys.length > 1) throw new Error(`it has ${keys.length} keys instead of one`);
  const key = createPrivateKey({ key: decrypt(entry.key, password), format: 'der', type: 'pkcs8' });
  return { cert: entry.certificates.join(''), key: String(key.export({ format: 'pem', type: 'pkcs8' })) };
}

function entriesOf(file: Buffer): Entry[] {
  const reader = new ByteReader(file, 4);
  if (reader.uint32() !== VERSION) throw new Error('its version of JKS is unknown');
  const skipUtf = (): void => reader.skip(reader.uint8() * 256 + reader.uint8());
  const readBytes = (): Buffer => Buffer.from(reader.bytesCopy(reader.uint32()));
  const entries: Entry[] = [];
  for (let left = reader.uint32(); left > 0; left--) {
    const type = reader.uint32();
    skipUtf();
    reader.skip(DATE_BYTES);
    const key = type === PRIVATE_KEY ? readBytes() : undefined;
    const certificates: string[] = [];
    for (let links = key === undefined ? 1 : reader.uint32(); links > 0; links--) {
      skipUtf();
      certificates.push(String(new X509Certificate(readBytes())));
    }
    entries.push({ key, certificates });
  }
  return entries;
}

/** KeyProtector.recover. The bytes are a salt, the key under a stream of hashes, and a hash of the key. */
function decrypt(info: Buffer, password: string): Buffer {
  const { bytes } = memberOf(valuesOf(info)[0], 1);
  let stream = bytes.subarray(0, SHA1_BYTES);
  const key = Buffer.from(bytes.subarray(SHA1_BYTES, -SHA1_BYTES));
  for (let at = 0; at < key.length; at++) {
    if (at % SHA1_BYTES === 0) stream = hashOf(password).update(stream).digest();
    key[at] = key.readUInt8(at) ^ stream.readUInt8(at % SHA1_BYTES);
  }
  if (hashOf(password).update(key).digest().equals(bytes.subarray(-SHA1_BYTES))) return key;
  throw new Error('the password of its key is wrong');
}

function hashOf(password: string) {
  return createHash('sha1').update(Buffer.from(password, 'utf16le').swap16());
}
