import { requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import type { Stripe } from '../erasure-coder/index.js';
import type { StripeReader } from './stripe-reader.js';

export type ParityCheckResult =
  | { readonly kind: 'consistent' }
  /** These internal blocks could not be read, so nothing is known. */
  | { readonly kind: 'incomplete'; readonly blockIndices: readonly number[] }
  /**
   * The internal blocks contradict each other at this position in them, or a little after it. If all others agree without one
   * internal block, that one is the suspect. This is no proof: internal blocks that were reconstructed from a wrong one
   * agree with it.
   */
  | { readonly kind: 'mismatch'; readonly offset: number; readonly suspect: number | undefined };

/**
 * Reads all internal blocks of a block group, and checks that the parity matches the data (DebugAdmin.VerifyECCommand).
 * @param pace is awaited after each range, with the number of bytes read
 */
export async function checkParity(
  reader: StripeReader,
  pace?: (bytes: number) => Promise<void>,
): Promise<ParityCheckResult> {
  const { dataUnits } = reader.policy;
  const all = Array.from({ length: requiredDatanodeCount(reader.policy) }, (_, index) => index);
  for (const { from, to } of reader.ranges([0])) {
    const stripe = await reader.readStored(from, to);
    if (stripe.size < all.length)
      return { kind: 'incomplete', blockIndices: all.filter((index) => !stripe.has(index)) };
    const pick = (blockIndices: number[]): Stripe => new Map(blockIndices.map((index) => [index, stripe.get(index)!]));
    const agree = (blockIndices: number[]) =>
      reader.coder.agrees(pick(blockIndices.slice(0, dataUnits)), pick(blockIndices.slice(dataUnits)), to - from);
    if (!agree(all)) {
      const canLocate = reader.policy.parityUnits > 1;
      const suspect = canLocate ? all.find((one) => agree(all.filter((index) => index !== one))) : undefined;
      return { kind: 'mismatch', offset: from, suspect };
    }
    await pace?.(all.length * (to - from));
  }
  return { kind: 'consistent' };
}
