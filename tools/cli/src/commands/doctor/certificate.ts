import { X509Certificate } from 'node:crypto';
import type { CertificateWatcher } from '@rfs/base/tls';
import { advice, type Finding, failed, fine } from './finding.js';

const DAY_MS = 86_400_000;
const WARN_DAYS = 30;

/** Checks that this machine's certificate and its CA are valid now, and for a month. */
export function checkCertificate({ files, options }: CertificateWatcher, nowMs: number): Finding[] {
  const [own, authority] = [new X509Certificate(options.cert as Buffer), new X509Certificate(options.ca as Buffer)];
  return [
    checkExpiry(files.cert as string, own, nowMs, 'Run "rfs cert" again where the CA is, and copy the new files here.'),
    checkExpiry(files.ca as string, authority, nowMs, 'Make a new CA and new certificates for all members.'),
  ];
}

function checkExpiry(file: string, { validFrom, validTo }: X509Certificate, nowMs: number, next: string): Finding {
  if (Date.parse(validFrom) > nowMs)
    return failed(`${file} is valid only from ${validFrom}.`, "Check this machine's clock.");
  const days = Math.floor((Date.parse(validTo) - nowMs) / DAY_MS);
  if (days < 0) return failed(`${file} has expired on ${validTo}.`, next);
  return days < WARN_DAYS ? advice(`${file} expires on ${validTo}.`, next) : fine(`${file} is valid for ${days} days.`);
}
