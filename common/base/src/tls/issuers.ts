import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate } from 'node:tls';
import { certificatesInPem } from './trust-store.js';

const MAX_CHAIN_LENGTH = 8;

/**
 * Whether a peer's certificate comes from one of these CAs, and not from another one that the connection trusts. It
 * checks only signatures, so the connection must have accepted the certificate.
 * @param authorities the CAs, as PEM
 */
export function isIssuedBy(peer: Partial<DetailedPeerCertificate>, authorities: string): boolean {
  const keys = certificatesInPem(authorities).map((pem) => new X509Certificate(pem).publicKey);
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

/** Why members would refuse this chain at `nowMs`; undefined when it seems good. Both texts are PEM. */
export function findCertificateChainProblem(chain: string, authorities: string, nowMs: number): string | undefined {
  const { validTo } = new X509Certificate(chain);
  if (Date.parse(validTo) <= nowMs) return `expired on ${validTo}`;
  const keys = certificatesInPem(authorities).map((pem) => new X509Certificate(pem).publicKey);
  const isSigned = certificatesInPem(chain).some((pem) => keys.some((key) => new X509Certificate(pem).verify(key)));
  return isSigned ? undefined : 'is not from the CA in the ca.crt beside it';
}
