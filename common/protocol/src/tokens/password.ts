import { createHmac, timingSafeEqual } from 'node:crypto';

/** The password of a token: 20 bytes, the HMAC-SHA1 of its identifier (SecretManager.createPassword). */
export function tokenPassword(key: Uint8Array, identifier: Uint8Array): Buffer {
  return createHmac('sha1', key).update(identifier).digest();
}

/** Compares two passwords in constant time. */
export function isSamePassword(given: Uint8Array, right: Uint8Array): boolean {
  return given.length === right.length && timingSafeEqual(given, right);
}
