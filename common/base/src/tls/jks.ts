// Java's own format for keystores (sun.security.provider.JavaKeyStore), which is Hadoop's default.
import { createHash, createPrivateKey, type Hash, X509Certificate } from 'node:crypto';
import type { Certificate } from 'jks-js';
import { ByteWriter } from '../bytes/index.js';
import { loadForge, loadJks } from './keystore-packages.js';

const MAGIC = 0xfeedfeed;
const JCEKS_MAGIC = 0xcececece;
const VERSION = 2;
const TRUSTED_CERTIFICATE = 2;
export const JKS_DATE_BYTES = 8;
export const SHA1_BYTES = 20;
/** Java's default password. A trust store contains nothing secret and can be read without it. */
const TRUST_STORE_PASSWORD = 'changeit';

/** True when a file begins like JKS. */
export function isJks(file: Buffer): boolean {
  return file.length >= 4 && file.readUInt32BE() === MAGIC;
}

/** True when a file begins like JCEKS. */
export function isJceks(file: Buffer): boolean {
  return file.length >= 4 && file.readUInt32BE() === JCEKS_MAGIC;
}

/** Like {@link certificatesInJks}. Without secret keys, JCEKS has the layout of JKS. */
export function certificatesInJceks(file: Buffer, password: string): string[] {
  if (password !== '' && !keystoreDigest(file.subarray(0, -SHA1_BYTES), password).equals(file.subarray(-SHA1_BYTES)))
    throw new Error('it is damaged, or the password is wrong');
  const asJks = Buffer.from(file);
  asJks.writeUInt32BE(MAGIC);
  return certificatesInJks(asJks, '');
}

/** A JKS file that trusts one certificate. Hadoop's clients cannot read PEM, and jks-js cannot write. */
export function encodeJksTrustStore(der: Uint8Array): Uint8Array {
  const writer = new ByteWriter(1024);
  const writeUtf = (text: string): void => {
    writer.bytes(Uint8Array.of(0, text.length));
    writer.utf8(text);
  };
  for (const word of [MAGIC, VERSION, 1, TRUSTED_CERTIFICATE]) writer.uint32(word);
  writeUtf('rfs');
  writer.bytes(new Uint8Array(JKS_DATE_BYTES));
  writeUtf('X.509');
  writer.uint32(der.length);
  writer.bytes(der);
  writer.bytes(keystoreDigest(writer.written(), TRUST_STORE_PASSWORD));
  return writer.copy();
}

/** The digest at the end of a JKS or JCEKS file. */
export function keystoreDigest(content: Uint8Array, password: string): Buffer {
  return passwordHash(password).update('Mighty Aphrodite').update(content).digest();
}

/**
 * All certificates of a JKS file, as PEM. Throws when it is damaged or the password is wrong.
 * @param password if empty, the digest of the file is not verified, as in Java without a password
 */
export function certificatesInJks(file: Buffer, password: string): string[] {
  const entries = loadJks().parseJks(file, password);
  return entries.flatMap((entry) => ('chain' in entry ? entry.chain : [entry.cert])).map(toPem);
}

/**
 * The only key of a JKS file and its chain, as PEM. Throws an Error that says what is wrong.
 * @param storePassword as for {@link certificatesInJks}
 */
export function keyInJks(
  file: Buffer,
  storePassword: string,
  keyPassword: string,
): { readonly cert: string; readonly key: string } {
  const keys = loadJks()
    .parseJks(file, storePassword)
    .filter((entry) => 'chain' in entry);
  const [entry] = keys;
  if (entry === undefined || keys.length > 1) throw new Error(`it has ${keys.length} keys instead of one`);
  const key = createPrivateKey({
    key: decryptKey(entry.protectedPrivateKey, keyPassword),
    format: 'der',
    type: 'pkcs8',
  });
  return { cert: entry.chain.map(toPem).join(''), key: String(key.export({ format: 'pem', type: 'pkcs8' })) };
}

/**
 * Decrypts an EncryptedPrivateKeyInfo to PKCS8 (KeyProtector.recover). Its data is a salt, the key XORed with a chain of
 * hashes, and a hash of the key. The `decrypt` of jks-js fails on EdDSA keys and turns RSA-PSS keys into plain RSA keys.
 */
function decryptKey(info: Buffer, password: string): Buffer {
  const { value: fields } = loadForge().asn1.fromDer(info.toString('latin1'));
  const data = Array.isArray(fields) ? fields[1]?.value : undefined;
  if (typeof data !== 'string') throw new Error('its key is damaged');
  const bytes = Buffer.from(data, 'latin1');
  const key = bytes.subarray(SHA1_BYTES, -SHA1_BYTES);
  let stream: Buffer = bytes.subarray(0, SHA1_BYTES);
  for (const [at, byte] of key.entries()) {
    if (at % SHA1_BYTES === 0) stream = passwordHash(password).update(stream).digest();
    key[at] = byte ^ stream.readUInt8(at % SHA1_BYTES);
  }
  if (passwordHash(password).update(key).digest().equals(bytes.subarray(-SHA1_BYTES))) return key;
  throw new Error('the password of its key is wrong, or the key is damaged');
}

function passwordHash(password: string): Hash {
  return createHash('sha1').update(Buffer.from(password, 'utf16le').swap16());
}

function toPem({ value }: Certificate): string {
  return String(new X509Certificate(value));
}
