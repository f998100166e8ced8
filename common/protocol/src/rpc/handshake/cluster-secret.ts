import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { preSharedKeyTls, type RpcTlsOptions } from '../tls.js';

/** The length of a secret, a nonce and a proof in bytes. */
export const SECRET_PROOF_BYTES = 32;

type Side = 'client' | 'server';

/**
 * The secret that only the members of a cluster know. It is never sent over the network. Instead, each side of a
 * connection proves that it knows the secret, with an HMAC over the nonces of both sides. The HMAC also includes the
 * side, so nobody can send a proof back to the side that made it. Nonces are never reused, so nobody can use an old
 * proof again.
 */
export class ClusterSecret {
  /** How connections between those who know the secret are encrypted; undefined when they are not. */
  readonly tls: RpcTlsOptions | undefined;
  /** Only for another thread of this process. */
  readonly text: string;

  /** @param text at least 32 characters that nobody can guess */
  constructor(text: string, { encrypts } = { encrypts: false }) {
    this.text = text;
    this.tls = encrypts ? preSharedKeyTls(this.deriveKey('tls', 0)) : undefined;
  }

  /**
   * Derives a key of 32 bytes that is the same on all namenodes. It reveals nothing about the secret or about other
   * keys.
   */
  deriveKey(purpose: string, id: number): Uint8Array {
    return createHmac('sha256', this.text).update(`rfs key for ${purpose}\n${id}`).digest();
  }

  /** Creates the text of a new secret. */
  static make(): string {
    return randomBytes(SECRET_PROOF_BYTES).toString('hex');
  }

  /** The proof of `side` that it knows the secret. */
  prove(side: Side, clientNonce: Uint8Array, serverNonce: Uint8Array): Uint8Array {
    return createHmac('sha256', this.text)
      .update(`rfs member, ${side}\n`)
      .update(clientNonce)
      .update(serverNonce)
      .digest();
  }

  isProof(proof: Uint8Array, side: Side, clientNonce: Uint8Array, serverNonce: Uint8Array): boolean {
    return proof.length === SECRET_PROOF_BYTES && timingSafeEqual(proof, this.prove(side, clientNonce, serverNonce));
  }
}

/** Cryptographically secure random bytes. */
export function nonce(): Uint8Array {
  return randomBytes(SECRET_PROOF_BYTES);
}
