import '@abraham/reflection';
import { createPrivateKey, KeyObject } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import * as x509 from '@peculiar/x509';
import { writeDurableFile, writePrivateFile } from '../disk/index.js';
import type { Clock } from '../env/index.js';
import { StartRefused } from '../failure/index.js';
import { encodeJksTrustStore } from '../tls/index.js';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 86_400_000;
const CA_DAYS = 3653;
/** The longest validity that Apple's systems accept for the certificate of a server. */
const MEMBER_DAYS = 825;

/** The CA of one cluster. Its directory has ca.key, ca.crt, and truststore.jks for Java. */
export class CertificateAuthority {
  /** True if `open` has just created the CA. */
  readonly isNew: boolean;
  private readonly certificate: x509.X509Certificate;
  private readonly key: CryptoKey;
  private readonly clock: Clock;

  private constructor(certificate: x509.X509Certificate, key: CryptoKey, clock: Clock, isNew: boolean) {
    this.isNew = isNew;
    this.certificate = certificate;
    this.key = key;
    this.clock = clock;
  }

  /** Opens the CA in `directory`, and makes one if there is none. Throws StartRefused when only its key is missing. */
  static async open(directory: string, clock: Clock): Promise<CertificateAuthority> {
    const [certificateFile, keyFile] = [join(directory, 'ca.crt'), join(directory, 'ca.key')];
    const isNew = !existsSync(certificateFile);
    if (isNew) {
      const { certificate, key } = await makeAuthority(clock);
      mkdirSync(directory, { recursive: true });
      writePrivateFile(keyFile, pemOf(key));
      writeDurableFile(join(directory, 'truststore.jks'), encodeJksTrustStore(new Uint8Array(certificate.rawData)));
      writeDurableFile(certificateFile, `${certificate.toString('pem')}\n`);
    }
    if (!existsSync(keyFile)) {
      throw new StartRefused(
        `${keyFile} is missing, so this CA cannot sign. Use the directory where it was created. If the key is lost, ` +
          'create a new CA in an empty directory, and new certificates for all members',
      );
    }
    const der = createPrivateKey(readFileSync(keyFile)).export({ type: 'pkcs8', format: 'der' });
    const key = await crypto.subtle.importKey('pkcs8', der, ALGORITHM, false, ['sign']);
    return new CertificateAuthority(new x509.X509Certificate(readFileSync(certificateFile, 'utf8')), key, clock, isNew);
  }

  /**
   * Writes ca.crt, tls.crt and tls.key for one member of the cluster into `directory`, in place of older ones. Returns
   * when the certificate expires, or the CA if that is earlier.
   * @param hosts the names and addresses by which clients reach the member; at least one
   */
  async issue(directory: string, hosts: readonly string[], days = MEMBER_DAYS): Promise<Date> {
    const { publicKey, privateKey } = await newKeys();
    const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
    const certificate = await x509.X509CertificateGenerator.create({
      subject: [{ CN: [(hosts[0] as string).slice(0, 64)] }],
      issuer: this.certificate.subjectName,
      ...validity(this.clock, days),
      publicKey,
      signingKey: this.key,
      signingAlgorithm: ALGORITHM,
      extensions: [
        new x509.BasicConstraintsExtension(false, undefined, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
        new x509.SubjectAlternativeNameExtension(
          hosts.map((value) => ({ type: isIP(value) ? 'ip' : 'dns', value }) as const),
        ),
        await x509.AuthorityKeyIdentifierExtension.create(this.certificate.publicKey),
      ],
    });
    mkdirSync(directory, { recursive: true });
    writePrivateFile(join(directory, 'tls.key'), pemOf(privateKey));
    writeDurableFile(join(directory, 'tls.crt'), `${certificate.toString('pem')}\n`);
    writeDurableFile(join(directory, 'ca.crt'), `${this.certificate.toString('pem')}\n`);
    return new Date(Math.min(certificate.notAfter.getTime(), this.certificate.notAfter.getTime()));
  }
}

async function makeAuthority(clock: Clock): Promise<{ certificate: x509.X509Certificate; key: CryptoKey }> {
  const keys = await newKeys();
  const identifier = await x509.SubjectKeyIdentifierExtension.create(keys.publicKey);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [`rfs cluster CA ${identifier.keyId.slice(0, 8)}`] }],
    ...validity(clock, CA_DAYS),
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      identifier,
    ],
  });
  return { certificate, key: keys.privateKey };
}

/** A certificate's validity begins a day ago, so that a machine whose clock is behind accepts it. */
function validity(clock: Clock, days: number): { notBefore: Date; notAfter: Date } {
  const beginMs = clock.nowMs() - DAY_MS;
  return { notBefore: new Date(beginMs), notAfter: new Date(beginMs + days * DAY_MS) };
}

function newKeys(): Promise<{ publicKey: CryptoKey; privateKey: CryptoKey }> {
  return crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

function pemOf(key: CryptoKey): string {
  return KeyObject.from(key).export({ type: 'pkcs8', format: 'pem' }) as string;
}
