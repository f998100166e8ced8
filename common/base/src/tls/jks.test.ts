import assert from 'node:assert/strict';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { certificatesInJks, encodeJksTrustStore, keyInJks } from './jks.js';

/** keytool -genkeypair -keyalg EC -dname CN=localhost -storetype jks -storepass storepw -keypass keypass */
const OF_KEYTOOL = Buffer.from(
  `
  /u3+7QAAAAIAAAABAAAAAQABYQAAAaK0oeYpAAAAfzB9MA4GCisGAQQBKgIRAQEFAARrjHUC2i/61LIz91Ul/yMEK0XgCEtGt7ND2pkjFFr+E11T
  nNVZnEF/EppBWG4c1vOTfHLwJa2pF929OSD7lj+hJbH9qNIX5hLJPmDobAZEiQTANOyx0dXL3XRCIp2C6vpjhDABGq2mznazvPwAAAABAAVYLjUw
  OQAAAUQwggFAMIHnoAMCAQICCDxtyeiekk9CMAoGCCqGSM49BAMCMBQxEjAQBgNVBAMTCWxvY2FsaG9zdDAgFw0yNjEyMjYyMzEzNTVaGA8yMTI2
  MTIwMjIzMTM1NVowFDESMBAGA1UEAxMJbG9jYWxob3N0MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEcJ+NZxp+cJXY8BlxSOnzZAWCp6p+yauN
  eNAauBVn8FSH41IEPkuk/J86GTR7rpT3XFUh6KGMgzI7JgTl1wPkHqMhMB8wHQYDVR0OBBYEFLZUoarbLmYaASMar/6NMpbhXfvfMAoGCCqGSM49
  BAMCA0gAMEUCIF/V6Be0odwph1mOgdsRgUMkn5kfJgwuHiUgCzByC38QAiEAsdt+fAQcVl8PGkK+0LTcwtHSCJvMXwgRXvVYJv9d1eGRXqrCTyjX
  Wu5GUSdyhhevH4uu5A==`,
  'base64',
);

/** The same command with -keyalg Ed25519 */
const WITH_ED25519 = Buffer.from(
  `
  /u3+7QAAAAIAAAABAAAAAQABYQAAAaLTMjaJAAAAbDBqMA4GCisGAQQBKgIRAQEFAARYCfhxk924EqdRDFjyvQoBxxQqdrYajMbjO1T0Wil0DTr4
  lDditzqO9IVD5rc73XmnDbPSGNHVKzKs4wZDVHkqOo07jOHOgeoN99ZS3cX0qmNHxwPguVwGtgAAAAEABVguNTA5AAABBDCCAQAwgbOgAwIBAgII
  eqqDXa7CUrIwBQYDK2VwMBQxEjAQBgNVBAMTCWxvY2FsaG9zdDAgFw0yNzAxMDEyMTQwMTJaGA8yMTI2MTIwODIxNDAxMlowFDESMBAGA1UEAxMJ
  bG9jYWxob3N0MCowBQYDK2VwAyEAdpY66FFajRHr9VVYO/3adjOeXXJZ7w/1CFfJ8XifAxijITAfMB0GA1UdDgQWBBTaTUUqPr5ll5bzrmct6Vnc
  BZQ8LzAFBgMrZXADQQAodDiBHj8lygohjIp+EuFVDrb4wjV4hmJOjPCQkB0tbQRbNfzrCXWYGsl8Pe0KvNuvJxLfNaJ7EJa1g5Y9S3cJQSfx7/Sg
  DASL6BzSEd2ezk2ocVs=`,
  'base64',
);

test("the key in a keystore of Java's keytool is read, but only with its password", () => {
  const { cert, key } = keyInJks(OF_KEYTOOL, 'storepw', 'keypass');
  assert.ok(new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)));
  assert.throws(() => keyInJks(OF_KEYTOOL, 'storepw', 'storepw'), /password of its key is wrong/);
  assert.throws(() => keyInJks(OF_KEYTOOL, 'keypass', 'keypass'), /Password verification failed/);
});

test('a trust store has its certificate, and no key', () => {
  const certificates = certificatesInJks(OF_KEYTOOL, '');
  const store = Buffer.from(encodeJksTrustStore(new X509Certificate(certificates[0] as string).raw));
  assert.deepEqual(certificatesInJks(store, 'changeit'), certificates);
  assert.throws(() => keyInJks(store, '', ''), /0 keys instead of one/);
});

test('a JKS keystore is refused if it is truncated or any byte is changed', () => {
  for (const [at, byte] of OF_KEYTOOL.entries()) {
    for (const damaged of [OF_KEYTOOL.subarray(0, at), Buffer.from(OF_KEYTOOL.with(at, byte ^ 0xff))]) {
      assert.throws(() => keyInJks(damaged, 'storepw', 'keypass'));
      assert.throws(() => certificatesInJks(damaged, 'storepw'));
    }
  }
});

test('an Ed25519 key is read from a JKS keystore', () => {
  const { cert, key } = keyInJks(WITH_ED25519, 'storepw', 'keypass');
  assert.ok(new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)));
});
