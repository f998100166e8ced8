import { hash } from 'node:crypto';
import { once } from 'node:events';
import type { SecureContextOptions } from 'node:tls';
import { Worker } from 'node:worker_threads';
import { LruCache } from '../collections/index.js';
import { certificatesInJceks, certificatesInJks, isJceks, isJks } from './jks.js';
import { forgePath, loadForge } from './keystore-packages.js';

/** The DER tag with which a PKCS12 file begins. */
const SEQUENCE = 0x30;

/** PERF: the key derivation of PKCS12 takes tenths of a second, and the KMS client of each user reads the trust store. */
const decoded = new LruCache<string, string[] | Error>(4);
const decoding = new Map<string, Promise<void>>();

/**
 * The certificates in a trust store, as PEM. It may be PEM, JKS, JCEKS or PKCS12. Throws an Error that says what to do.
 * @param password decrypts PKCS12. The file is verified with it, unless it is empty
 */
export function trustedCertificatesOf(file: Buffer, password = ''): string[] {
  const advice = 'Check its password, or export its certificates as PEM (keytool -list -rfc)';
  let found: string[];
  try {
    if (isJks(file)) found = certificatesInJks(file, password);
    else if (isJceks(file)) found = certificatesInJceks(file, password);
    else found = file[0] === SEQUENCE ? certificatesInPkcs12(file, password) : certificatesInPem(String(file));
  } catch (error) {
    throw new Error(`the trust store cannot be read: ${(error as Error).message}. ${advice}`);
  }
  if (found.length === 0) throw new Error(`no certificate was found in the trust store. ${advice}`);
  return found;
}

/** Like `trustedCertificatesOf`, but decodes PKCS12 on another thread. */
export async function loadTrustedCertificates(file: Buffer, password = ''): Promise<string[]> {
  await prepareTrustStore(file, password);
  return trustedCertificatesOf(file, password);
}

/** Does the slow part of `trustedCertificatesOf` on another thread, and caches its result or its error. Never rejects. */
export async function prepareTrustStore(file: Buffer, password = ''): Promise<void> {
  if (file[0] !== SEQUENCE) return;
  const key = keyOf(file, password);
  if (decoded.get(key) !== undefined) return;
  const pending =
    decoding.get(key) ??
    decodeOnThread(file, password)
      // An error with a code is from Node.js, which may forbid threads. The caller then decodes the file itself.
      .catch((error: NodeJS.ErrnoException) => (error.code === undefined ? error : undefined))
      .then((result) => {
        if (result !== undefined) decoded.set(key, result);
        decoding.delete(key);
      });
  decoding.set(key, pending);
  return pending;
}

export function certificatesInPem(text: string): string[] {
  return text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

function keyOf(file: Buffer, password: string): string {
  return hash('sha256', file) + password;
}

function certificatesInPkcs12(file: Buffer, password: string): string[] {
  const key = keyOf(file, password);
  const result = decoded.get(key) ?? decodePkcs12(loadForge(), file.toString('latin1'), password);
  decoded.set(key, result);
  if (result instanceof Error) throw result;
  return [...result];
}

/** The thread has no file of its own, because applications bundle the client into one. */
async function decodeOnThread(file: Buffer, password: string): Promise<string[]> {
  const source = `
    const { parentPort, workerData: [forge, file, password] } = require('node:worker_threads');
    parentPort.postMessage((${decodePkcs12})(require(forge), file, password));`;
  const workerData = [forgePath(), file.toString('latin1'), password];
  const [certificates] = await once(new Worker(source, { eval: true, execArgv: [], workerData }), 'message');
  return certificates;
}

/** Returns the certificates as PEM. Its source runs on a thread, so it must use nothing but its arguments. */
function decodePkcs12(
  { asn1, pem, pkcs12, pki, util }: ReturnType<typeof loadForge>,
  file: string,
  password: string,
): string[] {
  const pfx = asn1.fromDer(file);
  const withoutMac = asn1.create(pfx.tagClass, pfx.type, pfx.constructed, pfx.value.slice(0, 2));
  let opened: ReturnType<typeof pkcs12.pkcs12FromAsn1>;
  try {
    opened = pkcs12.pkcs12FromAsn1(password === '' ? withoutMac : pfx, password);
  } catch (error) {
    // The MAC takes the password as UTF-16, and PBES2 as UTF-8, but node-forge passes the same string to both. With a
    // non-ASCII password, the first attempt therefore verifies the file, and only a second can decrypt it.
    const utf8 = util.encodeUtf8(password);
    if (utf8 === password || String(error).includes('MAC')) throw error;
    opened = pkcs12.pkcs12FromAsn1(withoutMac, utf8);
  }
  const bags = opened.safeContents.flatMap(({ safeBags }) => safeBags).filter(({ type }) => type === pki.oids.certBag);
  // node-forge decodes only RSA certificates, and leaves the others as ASN.1.
  const encoded = bags.map((bag) => asn1.toDer(bag.cert ? pki.certificateToAsn1(bag.cert) : bag.asn1).getBytes());
  return encoded.map((body) => pem.encode({ type: 'CERTIFICATE', body }));
}

/** The options of TLS that trust these certificates. As in Java, each is an anchor, whether or not it is self-signed. */
export function trustAnchors(certificates: string[]): Pick<SecureContextOptions, 'ca' | 'allowPartialTrustChain'> {
  return { ca: certificates, allowPartialTrustChain: true };
}
