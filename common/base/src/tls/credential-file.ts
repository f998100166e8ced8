// The files of `hadoop credential` (JavaKeyStoreProvider): JCEKS keystores whose secret keys are passwords.
import { createDecipheriv, createHash, hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { ByteReader } from '../bytes/index.js';
import { readJavaObject, readUtf } from './java-object.js';
import { JKS_DATE_BYTES, keystoreDigest, SHA1_BYTES } from './jks.js';
import { loadForge } from './keystore-packages.js';

/** The magic number and the version. */
const HEADER = Buffer.from('cececece00000002', 'hex');
const SECRET_KEY = 3;
const MD5_BYTES = 16;
/** Java's own limit. */
const MAX_ROUNDS = 5_000_000;

/**
 * Reads one password from a credential file; undefined if it has no such alias. Throws an Error that says what is wrong.
 * @param provider such as `jceks://file/etc/ranger/cred.jceks`
 * @param password that of the file itself
 */
export function readHadoopCredential(provider: string, alias: string, password: string): string | undefined {
  const [, path] = /^(?:local)?jceks:\/\/file(\/.*)$/.exec(provider) ?? [];
  if (path === undefined) throw new Error('only a local JCEKS file is supported, as in jceks://file/PATH');
  const file = readFileSync(decodeURIComponent(path));
  if (!HEADER.equals(file.subarray(0, HEADER.length))) throw new Error('it is not a JCEKS file');
  if (!keystoreDigest(file.subarray(0, -SHA1_BYTES), password).equals(file.subarray(-SHA1_BYTES)))
    throw new Error('it is damaged, or its password is not the one in HADOOP_CREDSTORE_PASSWORD');
  const reader = new ByteReader(file, HEADER.length);
  for (let left = reader.uint32(); left > 0; left--) {
    if (reader.uint32() !== SECRET_KEY) throw new Error('it has an entry that is not a password');
    const name = readUtf(reader);
    reader.skip(JKS_DATE_BYTES);
    const sealed = readJavaObject(reader);
    if (name !== alias.toLowerCase()) continue;
    const { key } = readJavaObject(new ByteReader(unseal(sealed, password)));
    if (Buffer.isBuffer(key)) return key.toString();
  }
  return undefined;
}

/** Decrypts a SealedObject. Each half of the salt is hashed into one half of the key and the IV. */
function unseal({ sealAlg, encodedParams, encryptedContent }: Record<string, unknown>, password: string): Uint8Array {
  if (sealAlg !== 'PBEWithMD5AndTripleDES') throw new Error(`its encryption ${sealAlg} is not supported`);
  const { salt, rounds } = pbeParameters(encodedParams as Buffer);
  if (rounds > MAX_ROUNDS) throw new Error(`its encryption has more than ${MAX_ROUNDS} rounds`);
  const secret = Buffer.from(password);
  const derived = Buffer.alloc(2 * MD5_BYTES);
  const input = Buffer.alloc(MD5_BYTES + secret.length);
  input.set(secret, MD5_BYTES);
  for (const [at, half] of [salt.subarray(0, 4), salt.subarray(4)].entries()) {
    input.set(createHash('md5').update(half).update(secret).digest());
    // PERF: Java uses 200,000 rounds, and a string is cheaper to allocate than a Buffer.
    for (let round = 1; round < rounds; round++) input.write(hash('md5', input, 'hex'), 'hex');
    input.copy(derived, at * MD5_BYTES, 0, MD5_BYTES);
  }
  const cipher = createDecipheriv('des-ede3-cbc', derived.subarray(0, 24), derived.subarray(24));
  return Buffer.from(cipher.update(encryptedContent as Buffer, undefined, 'hex') + cipher.final('hex'), 'hex');
}

/** Decodes PBEParameter (RFC 8018, A.3). */
function pbeParameters(der: Buffer): { readonly salt: Buffer; readonly rounds: number } {
  const { asn1 } = loadForge();
  const { value: fields } = asn1.fromDer(der.toString('latin1'));
  const [salt, count] = Array.isArray(fields) ? fields.map(({ value }) => value) : [];
  if (typeof salt !== 'string' || typeof count !== 'string') throw new Error('its encryption has unknown parameters');
  return { salt: Buffer.from(salt, 'latin1'), rounds: asn1.derToInteger(count) };
}
