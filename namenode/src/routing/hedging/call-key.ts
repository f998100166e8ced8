import { ByteWriter, type Codec } from '@rfs/base/bytes';
import { protocols } from '@rfs/protocol/rpc';
import type { CallContext, ClientMethod } from '@rfs/protocol/service';

/** A hash of 64 bits, as two signed halves. It is the same for all copies of a hedged call. */
export interface HedgedCallKey {
  readonly high: number;
  readonly low: number;
}

const writer = new ByteWriter(1024);

/**
 * The key of a call: its client, user, method and request. The call id is left out of a first attempt, because before
 * Hadoop 3.4 each copy has its own id, and the retry count 0 (RequestHedgingProxyProvider calls from other threads).
 * @param seed unknown to clients, who could otherwise make any number of calls that share a slot
 */
export function hedgedCallKeyOf(
  method: ClientMethod,
  request: unknown,
  context: CallContext,
  seed: HedgedCallKey,
): HedgedCallKey {
  writer.reset();
  writer.bytes(context.clientId);
  writer.string(context.user);
  writer.string(method);
  writer.int32(context.retryCount);
  writer.int32(context.retryCount === 0 ? 0 : context.callId);
  (protocols.client.methods[method].request as Codec<unknown>).encode(writer, request);
  const { offset } = writer;
  // The padding completes the last word.
  writer.uint32(0);
  const { view } = writer;
  let high = seed.high ^ offset;
  let low = seed.low ^ offset;
  for (let at = 0; at < offset; at += 4) {
    const word = view.getInt32(at);
    high = mix(mix(high, word >>> 16, HIGH_MULTIPLIER), word & 0xffff, HIGH_MULTIPLIER);
    low = mix(mix(low, word & 0xffff, LOW_MULTIPLIER), word >>> 16, LOW_MULTIPLIER);
  }
  return { high, low };
}

/** The key of the copy that the namenode `receiver` got. */
export function hedgedCopyKeyOf({ high, low }: HedgedCallKey, receiver: number): HedgedCallKey {
  return { high: mix(high, receiver, HIGH_MULTIPLIER), low: mix(low, receiver, LOW_MULTIPLIER) };
}

const HIGH_MULTIPLIER = 0x9e3779b1;
const LOW_MULTIPLIER = 0x85ebca6b;

function mix(hash: number, value: number, multiplier: number): number {
  const product = Math.imul(hash ^ value, multiplier);
  return product ^ (product >>> 15);
}
