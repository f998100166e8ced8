import { hash, X509Certificate } from 'node:crypto';
import { LruCache } from '../collections/index.js';
import { certificatesInJks, isJks } from './jks.js';
import { loadForge } from './keystore-packages.js';

/** The DER tag with which a PKCS12 file begins. */
const SEQUENCE = 0x30;

/** PERF: the key derivation of PKCS12 takes tenths of a second, and the KMS client of each user reads the trust store. */
const decoded = new LruCache<string, string[]>(4);

/**
 * The certificates in a trust store, as PEM. It may be PEM, JKS or PKCS12. Throws an Error that says what to do.
 * @param password decrypts PKCS12. The file is verified with it, unless it is empty
 */
export function trustedCertificatesOf(file: Buffer, password = ''): string[] {
  const advice = 'Check its password, or export its certificates as PEM (keytool -list -rfc)';
  let found: string[];
  try {
    if (isJks(file)) found = certificatesInJks(file, password);
    else found = file[0] === SEQUENCE ? certificatesInPkcs12(file, password) : certificatesInPem(String(file));
  } catch (error) {
    throw new Error(`the trust store cannot be read: ${(error as Error).message}. ${advice}`);
  }
  if (found.length === 0) throw new Error(`no certificate was found in the trust store. ${advice}`);
  return found;
}

export function certificatesInPem(text: string): string[] {
  return text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

function certificatesInPkcs12(file: Buffer, password: string): string[] {
  const key = hash('sha256', file) + password;
  const certificates = decoded.get(key) ?? decodePkcs12(file, password);
  decoded.set(key, certificates);
  return [...certificates];
}

function decodePkcs12(file: Buffer, password: string): string[] {
  const { asn1, pki } = loadForge();
  const { safeContents } = openPkcs12(file, password);
  const bags = safeContents.flatMap(({ safeBags }) => safeBags).filter(({ type }) => type === pki.oids.certBag);
  return bags.map((bag) => {
    // node-forge decodes only RSA certificates, and leaves the others as ASN.1.
    const der = asn1.toDer(bag.cert ? pki.certificateToAsn1(bag.cert) : bag.asn1);
    return String(new X509Certificate(Buffer.from(der.getBytes(), 'latin1')));
  });
}

function openPkcs12(file: Buffer, password: string) {
  const { asn1, pkcs12, util } = loadForge();
  const pfx = asn1.fromDer(file.toString('latin1'));
  const withoutMac = { ...pfx, value: pfx.value.slice(0, 2) };
  try {
    return pkcs12.pkcs12FromAsn1(password === '' ? withoutMac : pfx, password);
  } catch (error) {
    // The MAC takes the password as UTF-16, and PBES2 as UTF-8, but node-forge passes the same string to both. With a
    // non-ASCII password, the first attempt therefore verifies the file, and only a second can decrypt it.
    const utf8 = util.encodeUtf8(password);
    if (utf8 === password || String(error).includes('MAC')) throw error;
    return pkcs12.pkcs12FromAsn1(withoutMac, utf8);
  }
}
