import type { TokenProto } from '../messages/index.js';

/**
 * The namenode writes the layout of a block group into the `service` field of its tokens, and a datanode compares it
 * with the layout in a read request. A reader that assumes another layout, because it does not support erasure coding
 * or its file was converted, would get wrong bytes with valid checksums. Clients pass the field on even when tokens are
 * disabled. The field is not signed, because it only protects the reader.
 */
const GROUP = 'block group';
const INTERNAL_BLOCK = 'internal block ';

/** The token of a block group itself. Only a reader that mistakes the group for a replicated block uses it. */
export function asBlockGroupToken(token: TokenProto): TokenProto {
  return { ...token, service: GROUP };
}

/**
 * The token of an internal block. It has two lengths, because Hadoop's client sends the internal block's length and
 * hdfs-native sends the group's.
 */
export function asInternalBlockToken(token: TokenProto, internalBytes: number, groupBytes: number): TokenProto {
  return { ...token, service: `${INTERNAL_BLOCK}${internalBytes} ${groupBytes}` };
}

/**
 * The reason to refuse a read with this token; undefined if the layout matches.
 * @param namedBytes the block length in the request; undefined for an operation that may specify a shorter length
 */
export function findTokenLayoutMismatch(token: TokenProto | undefined, namedBytes?: number): string | undefined {
  const service = token?.service ?? '';
  const hasOtherLength =
    namedBytes !== undefined &&
    service.startsWith(INTERNAL_BLOCK) &&
    !service.slice(INTERNAL_BLOCK.length).split(' ').includes(String(namedBytes));
  if (service !== GROUP && !hasOtherLength) return undefined;
  return (
    'it belongs to an erasure-coded file, and the reader expects another layout. ' +
    'Open the file again, with a client that knows erasure coding.'
  );
}
