// renewal_certificates.mjs SECONDS: keeps a certificate with this lifetime in ./tls, until ./stop exists. Each has a new CA.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { CertificateAuthority } from '@rfs/base/certificates';
import { systemClock } from '@rfs/base/system';

const seconds = Number(process.argv[2]);
mkdirSync('tls');
for (let round = 1; !existsSync('stop'); round++) {
  // A CA is trusted one round before and after its use.
  const trusted = [round - 1, round, round + 1].map((each) => `ca/${each}`);
  const [, authority] = await Promise.all(trusted.map((each) => CertificateAuthority.open(each, systemClock)));
  // A certificate's validity begins a day ago.
  await authority.issue('next', ['localhost', '127.0.0.1'], 1 + seconds / 86_400);
  writeFileSync('next/ca.crt', trusted.map((each) => readFileSync(`${each}/ca.crt`)).join(''));
  execFileSync('openssl', 'pkcs12 -export -in tls.crt -inkey tls.key -out server.p12 -passout pass:secret'.split(' '), {
    cwd: 'next',
  });
  for (const name of ['ca.crt', 'tls.key', 'tls.crt', 'server.p12']) renameSync(`next/${name}`, `tls/${name}`);
  await sleep((1000 * seconds) / 4);
}
