import { createDecipheriv, pbkdf2Sync, X509Certificate } from 'node:crypto';
import { type Der, memberOf, valuesOf } from './der.js';
import { certificatesInJks, isJks } from './jks.js';

/** Object identifiers of RFC 7292 and RFC 8018, as they are encoded. */
const X509_BAG = '2a864886f70d01091601';
const PBES2 = '2a864886f70d01050d';
const DATA = '2a864886f70d010701';
const SEQUENCE = 0x30;
const CONSTRUCTED = 0x20;

/**
 * The certificates in a trust store, as PEM. It may be PEM, JKS, or PKCS12 with AES-256, which keytool has written since
 * Java 8u301. Throws an Error that says what to do.
 * @param password only PKCS12 needs it
 */
export function trustedCertificatesOf(file: Buffer, password = ''): string[] {
  const advice = 'Check its password, or export its certificates as PEM (keytool -list -rfc)';
  let found: string[];
  try {
    if (isJks(file)) found = certificatesInJks(file);
    else found = file[0] === SEQUENCE ? fromPkcs12(valuesOf(file), password) : certificatesInPem(String(file));
  } catch (error) {
    throw new Error(`the trust store cannot be read: ${(error as Error).message}. ${advice}`);
  }
  if (found.length === 0) throw new Error(`no certificate was found in the trust store. ${advice}`);
  return found;
}

export function certificatesInPem(text: string): string[] {
  return text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

/** Looks for bags with certificates in the members of a sequence, and in what they contain or encrypt. */
function fromPkcs12(values: readonly Der[], password: string): string[] {
  const [first, second, third] = values;
  const type = first?.bytes.toString('hex');
  if (type === X509_BAG) return [String(new X509Certificate(memberOf(second, 0).bytes))];
  if (type === DATA && third !== undefined)
    return fromPkcs12(valuesOf(decrypt(second, third.bytes, password)), password);
  if (type === DATA) return fromPkcs12(valuesOf(memberOf(second, 0).bytes), password);
  return values.flatMap(({ tag, bytes }) => (tag & CONSTRUCTED ? fromPkcs12(valuesOf(bytes), password) : []));
}

function decrypt(algorithm: Der | undefined, encrypted: Buffer, password: string): Buffer {
  if (memberOf(algorithm, 0).bytes.toString('hex') !== PBES2) throw new Error('its encryption is too old');
  const [salt, rounds] = [memberOf(algorithm, 1, 0, 1, 0).bytes, memberOf(algorithm, 1, 0, 1, 1).bytes];
  const key = pbkdf2Sync(password, salt, rounds.readUIntBE(0, rounds.length), 32, 'sha256');
  const cipher = createDecipheriv('aes-256-cbc', key, memberOf(algorithm, 1, 1, 1).bytes);
  return Buffer.from(cipher.update(encrypted, undefined, 'hex') + cipher.final('hex'), 'hex');
}
