import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemClock } from '../system/index.js';
import { CertificateWatcher } from './certificate-watcher.js';
import { loadForge } from './keystore-packages.js';
import { loadTrustedCertificates, trustedCertificatesOf } from './trust-store.js';

/** openssl pkcs12 -export -nokeys -iter 2 -passout pass:päss€ */
const ENCRYPTED = Buffer.from(
  `
  MIICZQIBAzCCAhwGCSqGSIb3DQEHAaCCAg0EggIJMIICBTCCAgEGCSqGSIb3DQEHBqCCAfIwggHuAgEAMIIB5wYJKoZIhvcNAQcBMFYGCSqGSIb3
  DQEFDTBJMCgGCSqGSIb3DQEFDDAbBAhEJ8hXggObtAIBAjAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBKgQQOHOkntlEBmsbEZ8JW/8iFICCAYA1
  KkWZK8sKceKullBkeXT3zuXMGVfg70BJHUBhVUBOdVEnUn2CdgFwPHSnhOic82YyIe0KmMs15R6zKwWf9YCoDGCRqx8laaJGUprHVl/IhY7tEfTT
  mCqzCatZ2D/tsoNcxM81Tixr7jmk21btI21NlAhp1FB6l4g7g5HZO021xvARYbsnVrh9ZqyEPqqVv9YlbUNyRBdsv1i9zn/SqAr1Al9XYiPzZbX/
  2nzt0pMmKdND5xenNpAI8KZMTtRfff1F/TeCkh/+9Tq88ThJtKJzJHr6Rtsqbt/k+8NxXJcYcLdYr9S5G+1C5BKILrLMj7gHQFYq0m6tIJPc7Kjz
  2Bd9f9+HUNvieQ2vPmBURRBYmDZtZrHi1TZIeSIBEq0dZVtySaOMaejJuAsWX63r6kvFYxWEpQRGUlRI65KYh6KYlzJp7H8uONUGxP5DrhVlLOt1
  rEAJPGl0O4vg6xGawzAt6v/XiIa8PGCFll0mbciXUP60pPaRKeqg0x/WV5F+ntMwQDAxMA0GCWCGSAFlAwQCAQUABCArFMNOtrePTXCFamI8N/3T
  2SsXkZXkWWCWLgf670jyZQQIPkidAlY6TgQCAQI=`,
  'base64',
);

/** openssl pkcs12 -export -nokeys -iter 2 -certpbe NONE -passout pass:secret */
const UNENCRYPTED = Buffer.from(
  `
  MIIB6gIBAzCCAaEGCSqGSIb3DQEHAaCCAZIEggGOMIIBijCCAYYGCSqGSIb3DQEHAaCCAXcEggFzMIIBbzCCAWsGCyqGSIb3DQEMCgEDoIIBWjCC
  AVYGCiqGSIb3DQEJFgGgggFGBIIBQjCCAT4wgfGgAwIBAgIUOxpM8AcHZU/ZONOZh+GWQK7pniwwBQYDK2VwMBQxEjAQBgNVBAMMCWxvY2FsaG9z
  dDAgFw0yNzAxMDEyMjMyNDJaGA8yMTI2MTIwODIyMzI0MlowFDESMBAGA1UEAwwJbG9jYWxob3N0MCowBQYDK2VwAyEAvS8kaEMcZpraa1AsR/K2
  ecBiAPjal7dizBZRXQs4oV2jUzBRMB0GA1UdDgQWBBSh+Gw/p0O8PW4FLLMLUqbawqRD2TAfBgNVHSMEGDAWgBSh+Gw/p0O8PW4FLLMLUqbawqRD
  2TAPBgNVHRMBAf8EBTADAQH/MAUGAytlcANBAMoo8mfBv4sXiGIpirJ1G75zm4rgfB0F5ETYT9P5wVv0Gc2uACaV1vJW6fvOOqpEjo4mHTbTvrD/
  syhQaxycOgQwQDAxMA0GCWCGSAFlAwQCAQUABCD1C7pX7PBmvLjUQ4IkmIaOqc1yzGgTLzjSAkIooMoc0wQIC68bVr/nt8sCAQI=`,
  'base64',
);

/** A key and a certificate for a century, with a CA for ten days. The password is `secret`. */
const KEYSTORE = Buffer.from(
  `
  MIID8AIBAzCCA6cGCSqGSIb3DQEHAaCCA5gEggOUMIIDkDCCAp4GCSqGSIb3DQEHAaCCAo8EggKLMIIChzCCASQGCyqGSIb3DQEMCgEDoIHtMIHq
  BgoqhkiG9w0BCRYBoIHbBIHYMIHVMIGIAhRy9gkFgLMuCdoNIjXmtfyaTWHh/zAFBgMrZXAwDTELMAkGA1UEAwwCY2EwIBcNMjcwMTA0MDUwMTIx
  WhgPMjEyNjEyMTEwNTAxMjFaMAwxCjAIBgNVBAMMAWEwKjAFBgMrZXADIQB2X7FRHqs2/3+V8EyMss31MYB84NSNrQ63+9MXmfs6TjAFBgMrZXAD
  QQApGCI4EYtNOiwob4cbCPlpWFCAr3nulH2wjZ/neC09CyEun0BERQU47aDigVIuOcnMnceHA8H7LP7L9dz73ckFMSUwIwYJKoZIhvcNAQkVMRYE
  FG8x/BviAXnAGghPqDXcC/+zLJxaMIIBWwYLKoZIhvcNAQwKAQOgggFKMIIBRgYKKoZIhvcNAQkWAaCCATYEggEyMIIBLjCB4aADAgECAhQnoX0H
  v9EXLPz5dowcl5i7roYGgDAFBgMrZXAwDTELMAkGA1UEAwwCY2EwHhcNMjcwMTA0MDUwMTIxWhcNMjcwMTE0MDUwMTIxWjANMQswCQYDVQQDDAJj
  YTAqMAUGAytlcAMhAMIursjFNtloLyBZXqC7zThfZm+EL9rzWxfaZNuabtJ1o1MwUTAdBgNVHQ4EFgQUCJFAtKkktTTNh31KUdOE2TarHL8wHwYD
  VR0jBBgwFoAUCJFAtKkktTTNh31KUdOE2TarHL8wDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXADQQAxp8iGCoayJoFdKEcc4NhxYJ1IaMCOzm1ny6uE
  scl/cO6Dq5BRPXMOE2e184Yxd7nQ+jw2/s9Q9D4QjlSWFScDMIHrBgkqhkiG9w0BBwGggd0EgdowgdcwgdQGCyqGSIb3DQEMCgECoIGdMIGaMFYG
  CSqGSIb3DQEFDTBJMCgGCSqGSIb3DQEFDDAbBAgTJMXbpaaLPQIBAjAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBKgQQp3J4fvTWlEmJ65hUwweA
  4ARAcu+xdSYQlUEzlFm1m1vfPqZs9+RaSTpi9xv43dfw1w0qEYsT9kAwdrkHAEsrU6XAPjLdnRhnwkmX9+nPjLYrazElMCMGCSqGSIb3DQEJFTEW
  BBRvMfwb4gF5wBoIT6g13Av/syycWjBAMDEwDQYJYIZIAWUDBAIBBQAEIAPntV4eFqknVuFjvYqevJwyeY7bqeYRpjfJZyclaSmOBAgyGt8DmFSg
  8QIBAg==`,
  'base64',
);

test('a PKCS12 trust store is decoded on another thread, whether it can be read or not', async (t) => {
  const decode = t.mock.method(loadForge().pkcs12, 'pkcs12FromAsn1');
  const [certificate] = await loadTrustedCertificates(ENCRYPTED, 'päss€');
  assert.equal(new X509Certificate(certificate!).subject, 'CN=localhost');
  await assert.rejects(loadTrustedCertificates(ENCRYPTED, 'other'), /MAC could not be verified.*Check its password/);
  assert.equal(decode.mock.callCount(), 0);
});

test('a PKCS12 trust store is decrypted with a non-ASCII password', () => {
  assert.deepEqual(trustedCertificatesOf(ENCRYPTED, 'päss€'), trustedCertificatesOf(UNENCRYPTED, 'secret'));
  assert.throws(() => trustedCertificatesOf(ENCRYPTED), /Check its password/);
  assert.throws(() => trustedCertificatesOf(ENCRYPTED, 'wröng'), /Check its password/);
});

test('an unencrypted PKCS12 trust store is read without a password, but not with a wrong one', () => {
  assert.equal(trustedCertificatesOf(UNENCRYPTED).length, 1);
  for (const password of ['wrong', 'wröng'])
    assert.throws(() => trustedCertificatesOf(UNENCRYPTED, password), /MAC could not be verified/);
});

test('a PKCS12 keystore with a wrong password is refused with that cause', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-keystore-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const pfx = join(directory, 'server.p12');
  writeFileSync(pfx, ENCRYPTED);
  assert.throws(() => new CertificateWatcher({ pfx }, systemClock, 'wrong'), /server\.p12 .* the password is wrong/);
});

test('a PKCS12 keystore expires with its CA', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-keystore-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const pfx = join(directory, 'server.p12');
  writeFileSync(pfx, KEYSTORE);
  const keystore = new CertificateWatcher({ pfx }, systemClock, 'secret');
  await keystore.loadIssuers();
  assert.equal(keystore.expiryMs, Date.parse('2027-01-14T05:01:21Z'));
});
