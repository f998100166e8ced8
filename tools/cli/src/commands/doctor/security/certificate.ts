import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { type Address, formatAddress } from '@rfs/base/address';
import { connectTls } from '@rfs/base/network';
import { CERTIFICATE_WARNING_MS, type CertificateWatcher, findAuthority } from '@rfs/base/tls';
import { adviceFinding, type DoctorFinding, errorFinding, okFinding } from '../../../contract/index.js';

const DAY_MS = 86_400_000;
const TIMEOUT_MS = 3000;
const CONCURRENT_CONNECTIONS = 50;
const RENEW =
  'Run "rfs cert" again with all host names of that machine, or replace the keystore in its ssl-server.xml.';

/** The HTTPS port of a daemon. `name` is the host in the URLs that clients get. */
export interface HttpsPort extends Address {
  readonly name: string;
}

/** Checks that this machine's certificate and its CA are valid now, and for a month. */
export function checkCertificate({ files, options }: CertificateWatcher, nowMs: number): DoctorFinding[] {
  const own = new X509Certificate(options.cert as Buffer);
  const authority =
    findAuthority(String(options.cert), String(options.ca)) ?? new X509Certificate(options.ca as Buffer);
  return [
    checkExpiry(
      files.cert as string,
      own,
      nowMs,
      'Run "rfs cert" again on the machine that has the CA, and copy the new files here.',
    ),
    checkExpiry(files.ca as string, authority, nowMs, 'Create a new CA and new certificates for all members.'),
  ];
}

/**
 * Checks the names and dates of the certificates that daemons present. Members accept each other under any name, so
 * only clients would notice a wrong one. Daemons that do not respond are left to the other checks.
 */
export async function checkServerCertificates(ports: readonly HttpsPort[], nowMs: number): Promise<DoctorFinding[]> {
  const found: DoctorFinding[] = [];
  for (let at = 0; at < ports.length; at += CONCURRENT_CONNECTIONS) {
    const checks = ports.slice(at, at + CONCURRENT_CONNECTIONS).map(async (port) => {
      const certificate = await certificateAt(port);
      if (certificate !== undefined) found.push(checkShown(port, certificate, nowMs));
    });
    await Promise.all(checks);
  }
  const problems = found.filter(({ level }) => level !== 'fine');
  if (problems.length > 0 || found.length === 0) return problems;
  return [
    okFinding(
      `The certificates of ${found.length} HTTPS ports match their host names and are valid for at least a month.`,
    ),
  ];
}

function checkShown({ name, ...address }: HttpsPort, certificate: X509Certificate, nowMs: number): DoctorFinding {
  const what = `The certificate at ${formatAddress(address)}`;
  const match = isIP(name) === 0 ? certificate.checkHost(name) : certificate.checkIP(name);
  if (match !== undefined) return checkExpiry(what, certificate, nowMs, RENEW);
  const names = certificate.subjectAltName ?? certificate.subject.replaceAll('\n', ', ');
  return errorFinding(`${what} is valid for ${names}, but not for ${name}. HTTPS clients will reject it.`, RENEW);
}

/** Fetches the certificate that a port presents. Nothing is sent on the connection, so the peer need not be trusted. */
async function certificateAt({ host, port }: Address): Promise<X509Certificate | undefined> {
  const socket = connectTls({ host, port }, { rejectUnauthorized: false });
  return once(socket, 'secureConnect', { signal: AbortSignal.timeout(TIMEOUT_MS) })
    .then(
      () => socket.getPeerX509Certificate(),
      () => undefined,
    )
    .finally(() => socket.destroy());
}

function checkExpiry(
  file: string,
  { validFrom, validTo }: X509Certificate,
  nowMs: number,
  next: string,
): DoctorFinding {
  if (Date.parse(validFrom) > nowMs)
    return errorFinding(`${file} is not valid before ${validFrom}.`, "Check this machine's clock.");
  const days = Math.floor((Date.parse(validTo) - nowMs) / DAY_MS);
  if (days < 0) return errorFinding(`${file} expired on ${validTo}.`, next);
  return days * DAY_MS < CERTIFICATE_WARNING_MS
    ? adviceFinding(`${file} expires on ${validTo}.`, next)
    : okFinding(`${file} is valid for ${days} days.`);
}
