import type { Clock } from '@rfs/base/env';
import type { RfsS3SecretProto } from '@rfs/protocol/messages';

/** How long a response of the namenodes is cached. A revoked or expired key therefore works for at most this long. */
export const ACCESS_KEY_CACHE_TTL_MS = 1000;
/** A key that has started no request for this long is evicted. */
export const ACCESS_KEY_IDLE_TIMEOUT_MS = 3_600_000;
/** The number of keys that a thread remembers. Each needs less than 1 KB. */
export const MAX_KNOWN_ACCESS_KEYS = 10_000;
const ACCESS_KEY_ID = /^[A-Z0-9]{20}$/;

/** A key that may be used for `validMs` without another lookup. */
export interface ValidatedAccessKey {
  readonly secret: RfsS3SecretProto;
  readonly validMs: number;
}

export interface AccessKeyCacheDeps {
  readonly clock: Clock;
  /** Looks up the secret at the namenodes. Undefined when the key is unknown, revoked or expired. */
  readonly secretOf: (accessKeyId: string) => Promise<RfsS3SecretProto | undefined>;
  /** Called when a confirmed key has been revoked, has expired, or has a new secret. */
  readonly onForgotten: (accessKeyId: string) => void;
}

interface Known {
  readonly secret: RfsS3SecretProto;
  readonly requestedMs: number;
}

/** A cache of the S3 access keys that the namenodes store. The main thread looks keys up for all workers. */
export class AccessKeyCache {
  private readonly deps: AccessKeyCacheDeps;
  /** The cached keys, least recently confirmed first. */
  private readonly known = new Map<string, Known>();
  private readonly lookups = new Map<string, Promise<Known | undefined>>();

  constructor(deps: AccessKeyCacheDeps) {
    this.deps = deps;
  }

  /** The number of keys that were used lately. */
  get size(): number {
    return this.known.size;
  }

  /** Undefined when the key is unknown, revoked or expired. Throws FailureError when the namenodes are unavailable. */
  async confirm(accessKeyId: string): Promise<ValidatedAccessKey | undefined> {
    if (!ACCESS_KEY_ID.test(accessKeyId)) return undefined;
    const validMs = ({ requestedMs }: Known): number =>
      requestedMs + ACCESS_KEY_CACHE_TTL_MS - this.deps.clock.monotonicMs();
    let known = this.known.get(accessKeyId);
    if (known === undefined || validMs(known) <= 0) known = await this.sharedLookup(accessKeyId);
    return known && { secret: known.secret, validMs: validMs(known) };
  }

  private sharedLookup(accessKeyId: string): Promise<Known | undefined> {
    let lookup = this.lookups.get(accessKeyId);
    if (lookup === undefined) {
      lookup = this.lookUp(accessKeyId).finally(() => this.lookups.delete(accessKeyId));
      this.lookups.set(accessKeyId, lookup);
    }
    return lookup;
  }

  private async lookUp(accessKeyId: string): Promise<Known | undefined> {
    const requestedMs = this.deps.clock.monotonicMs();
    const secret = await this.deps.secretOf(accessKeyId);
    // A new cluster secret changes the secret of a key.
    if (this.known.get(accessKeyId)?.secret.secretKey !== secret?.secretKey) this.forget(accessKeyId);
    if (secret === undefined) return undefined;
    this.known.delete(accessKeyId);
    this.known.set(accessKeyId, { secret, requestedMs });
    for (const [other, known] of this.known) {
      if (requestedMs - known.requestedMs < ACCESS_KEY_IDLE_TIMEOUT_MS && this.known.size <= MAX_KNOWN_ACCESS_KEYS)
        break;
      this.known.delete(other);
    }
    return { secret, requestedMs };
  }

  private forget(accessKeyId: string): void {
    if (this.known.delete(accessKeyId)) this.deps.onForgotten(accessKeyId);
  }
}
