import { blake3 } from '@rfs/base/checksum';
import { LruCache } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '../../exceptions/index.js';
import type { ClientMethod } from '../../service/index.js';
import { protocols } from '../protocol.js';
import type { RpcMethodEntry } from './call.js';

/** The calls that need the lease of an open file, and those that give access to no file. */
const WRITER_CALLS: ReadonlySet<string> = new Set<ClientMethod>([
  'abandonBlock',
  'addBlock',
  'complete',
  'fsync',
  'getAdditionalDatanode',
  'getDataEncryptionKey',
  'getHAServiceState',
  'getServerDefaults',
  'msync',
  'renewLease',
  'updateBlockForPipeline',
  'updatePipeline',
]);
const MAX_READ_FILES = 128;
/** Without an end, a connection that is kept open could read every future file at the paths that it has named. */
const MAX_GRACE_MS = 24 * 3_600_000;

/**
 * Lets a connection finish its transfers, and nothing else, after its token has expired. This is for the token in a
 * WebHDFS redirect, which cannot be renewed.
 */
export class TransferGrace {
  private readonly expiresMs: number;
  private readonly clock: Clock;
  /** Hashes of the paths that were last opened for reading. */
  private readonly reads = new LruCache<string, true>(MAX_READ_FILES);

  /** @param expiresMs in ms since 1970 */
  constructor(expiresMs: number, clock: Clock) {
    this.expiresMs = expiresMs;
    this.clock = clock;
  }

  /** Must see every call of the connection. Returns an InvalidToken if the token no longer allows it. */
  check({ protocol, name }: RpcMethodEntry, request: unknown): Failure | undefined {
    const lateMs = this.clock.nowMs() - this.expiresMs;
    const isValid = lateMs <= 0;
    if (protocol === protocols.client.name && lateMs <= MAX_GRACE_MS) {
      if (WRITER_CALLS.has(name)) return undefined;
      if (name === 'getBlockLocations') {
        const path = blake3(Buffer.from((request as { src: string }).src)).join();
        if (isValid) this.reads.set(path, true);
        if (this.reads.has(path)) return undefined;
      }
    }
    return isValid
      ? undefined
      : failure('InvalidToken', 'The token has expired. Request a new redirect from a namenode');
  }
}
