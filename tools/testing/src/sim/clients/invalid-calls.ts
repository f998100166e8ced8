import { ByteReader, type Codec, encodeToBytes } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';
import { CryptoProtocolVersionProto } from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import type { ClientMethod } from '@rfs/protocol/service';
import type { ClientProtocolCall } from './calls.js';

/** 64-bit numbers that a correct client never sends, as exactly as a double can hold them. */
const LONGS = [0, -1, -7, 2 ** 31, 2 ** 32 + 1, 2 ** 40, 2 ** 52, 2 ** 53 - 1, 2 ** 53, 2 ** 60, 2 ** 63, -(2 ** 53)];
/** The same for 32 bits. */
const INTS = [0, 7, 513, 65_535, 65_536, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1];

type Draw = (src: string, long: () => number, int: () => number, holder: string) => ClientProtocolCall;

const setQuota: Draw = (path, long) => ({
  method: 'setQuota',
  request: { path, namespaceQuota: long(), storagespaceQuota: long() },
});

const CALLS: readonly Draw[] = [
  (src, long) => ({ method: 'setTimes', request: { src, mtime: long(), atime: long() } }),
  (src, _long, int) => ({ method: 'setReplication', request: { src, replication: int() } }),
  (src, _long, int) => ({ method: 'setPermission', request: { src, permission: { perm: int() } } }),
  setQuota,
  (src, long, _int, clientName) => ({ method: 'truncate', request: { src, newLength: long(), clientName } }),
  (src, long, _int, client) => ({ method: 'fsync', request: { src, client, fileId: 0, lastBlockLength: long() } }),
  (src, _long, int) => ({ method: 'mkdirs', request: { src, masked: { perm: int() }, createParent: true } }),
  (src, long, int, clientName) => ({
    method: 'create',
    request: {
      src,
      masked: { perm: int() },
      clientName,
      createFlag: 1,
      createParent: true,
      replication: int(),
      blockSize: long(),
      cryptoProtocolVersion: [CryptoProtocolVersionProto.ENCRYPTION_ZONES],
    },
  }),
];
const CALLS_WITHOUT_QUOTAS = CALLS.filter((draw) => draw !== setQuota);

export function drawEdgeCaseLong(random: Random): number {
  return LONGS[random.below(LONGS.length)]!;
}

/** A call with senseless numbers, in the form in which a namenode decodes it. */
export function drawInvalidCall(random: Random, path: string, holder: string, quotas: boolean): ClientProtocolCall {
  const pick = <T>(list: readonly T[]): T => list[random.below(list.length)]!;
  const { method, request } = pick(quotas ? CALLS : CALLS_WITHOUT_QUOTAS)(
    path,
    () => drawEdgeCaseLong(random),
    () => pick(INTS),
    holder,
  );
  return { method, request: asRead(method, request) };
}

function asRead(method: ClientMethod, request: unknown): unknown {
  const codec = protocols.client.methods[method].request as Codec<unknown>;
  const bytes = encodeToBytes(codec, request);
  return codec.decode(new ByteReader(bytes), bytes.length);
}
