import type { Failure } from '@rfs/base/failure';
import type { Edek } from '../../namespace/index.js';

/**
 * What a namenode needs from a KMS. It never sees a key in plain text. Each callback is called once, within a time
 * limit. If the KMS cannot be reached, the failure is a ConnectException.
 */
export interface KeyProvider {
  /** The address that clients get in the server defaults. */
  readonly uri: string;
  /** The cipher of a key, such as "AES/CTR/NoPadding"; undefined when there is no such key. */
  cipherOf(keyName: string, done: (cipher: string | undefined | Failure) => void): void;
  /** Exactly `count` new EDEKs, encrypted with the newest version of the key. */
  generate(keyName: string, count: number, done: (edeks: Edek[] | Failure) => void): void;
  /** Re-encrypts the data keys of `edeks` with the newest version of the key, preserving their order. */
  reencrypt(keyName: string, edeks: readonly Edek[], done: (edeks: Edek[] | Failure) => void): void;
}
