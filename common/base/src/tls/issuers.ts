import { X509Certificate } from 'node:crypto';
import { type DetailedPeerCertificate, rootCertificates } from 'node:tls';
import { minOf } from '../collections/index.js';
import { certificatesInPem } from './trust-store.js';

const MAX_CHAIN_LENGTH = 8;

/**
 * Whether a peer's certificate comes from one of these CAs, and not from another one that the connection trusts. It
 * checks only signatures, so the connection must have accepted the certificate.
 * @param authorities the CAs, as PEM
 */
export function isIssuedBy(peer: Partial<DetailedPeerCertificate>, authorities: string): boolean {
  const keys = parseCertificates(authorities).map(({ publicKey }) => publicKey);
  let link: Partial<DetailedPeerCertificate> | undefined = peer;
  for (let depth = 0; depth < MAX_CHAIN_LENGTH && link?.raw !== undefined; depth++) {
    const certificate = new X509Certificate(link.raw);
    if (keys.some((key) => certificate.verify(key))) return true;
    // The client has sent this chain, so each link needs its own proof.
    link = link.issuerCertificate;
    const issuer = link?.raw && new X509Certificate(link.raw);
    if (!issuer?.ca || !certificate.verify(issuer.publicKey)) return false;
  }
  return false;
}

/** Why peers would refuse this chain at `nowMs`; undefined when it seems good. Both texts are PEM. A keystore names no CAs. */
export function findCertificateChainProblem(
  chain: string,
  authorities: string | undefined,
  nowMs: number,
): string | undefined {
  const { validFrom, validTo } = new X509Certificate(chain);
  if (Date.parse(validFrom) > nowMs) return `is not valid before ${validFrom}, by this machine's clock`;
  if (Date.parse(validTo) <= nowMs) return `expired on ${validTo}`;
  if (authorities === undefined) return undefined;
  const authority = findAuthority(chain, authorities);
  if (authority === undefined) return 'is not from the CA in the ca.crt beside it';
  return expiryMsOf(authority) <= nowMs
    ? `is from a CA that expired on ${authority.validTo} and must be replaced`
    : undefined;
}

/** The CA that has issued a chain. If it was renewed with the same key, the certificate that lasts longest. Both texts are PEM. */
export function findAuthority(chain: string, authorities: string): X509Certificate | undefined {
  const links = parseCertificates(chain);
  return parseCertificates(authorities)
    .sort((a, b) => expiryMsOf(b) - expiryMsOf(a))
    .find(({ publicKey }) => links.some((link) => link.verify(publicKey)));
}

/** The earliest expiry of the certificates of a chain and its CA, in ms since 1970. Both texts are PEM. */
export function chainExpiryMs(chain: string, authorities: string): number {
  return minOf(
    parseCertificates(chain)
      .concat(findAuthority(chain, authorities) ?? [])
      .map(expiryMsOf),
  );
}

/**
 * The next expiry among the certificates of a file, in ms since 1970, or the last one if all have expired. It ignores
 * a certificate that was renewed under the same name, and the public CAs that Node.js trusts anyway.
 * @param certificates as PEM
 */
export function nextExpiryMs(certificates: readonly string[], nowMs: number): number | undefined {
  const bySubject = new Map<string, number>();
  const known = new Set(rootCertificates.map(withoutSpaces));
  for (const certificate of certificates.filter((pem) => !known.has(withoutSpaces(pem))).flatMap(parseCertificates))
    bySubject.set(certificate.subject, Math.max(expiryMsOf(certificate), bySubject.get(certificate.subject) ?? 0));
  const times = [...bySubject.values()].sort((a, b) => a - b);
  return times.find((ms) => ms > nowMs) ?? times.at(-1);
}

function withoutSpaces(pem: string): string {
  return pem.replace(/\s/g, '');
}

function parseCertificates(text: string): X509Certificate[] {
  return certificatesInPem(text).map((pem) => new X509Certificate(pem));
}

function expiryMsOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}
