import type { TokenProto } from '../messages/index.js';

/**
 * Hadoop's client names a unit with the unit's length, and hdfs-native with the length of its group. A reader that takes
 * the group for a replicated block does the latter too, but it sends the group's own token and not that of a unit. So the
 * token of a unit tells the datanode the length of the group. The field has no other use in a block token, and clients
 * pass it on even when tokens are switched off. It is not signed, because it only protects the reader.
 */
export function withGroupLength(token: TokenProto, groupBytes: number): TokenProto {
  return { ...token, service: String(groupBytes) };
}

/**
 * True when a reader, who names a unit of `unitBytes` as having `namedBytes`, knows the layout of its group. Any other one
 * would get wrong bytes with right checksums: it does not know erasure coding, or its file was converted.
 */
export function knowsLayout(token: TokenProto | undefined, namedBytes: number, unitBytes: number): boolean {
  return namedBytes === unitBytes || token?.service === String(namedBytes);
}
