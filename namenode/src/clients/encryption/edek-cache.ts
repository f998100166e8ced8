import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { Edek } from '../../namespace/index.js';
import type { KeyProvider } from './key-provider.js';

export type EdekCacheSettings = Readonly<ReturnType<typeof edekCacheSettings>>;

/** Reads the settings of the cache of EDEKs. */
export function edekCacheSettings(config: Config) {
  return {
    size: config.get(options.edekCacheSize),
    lowWatermark: config.get(options.edekCacheLowWatermark),
    expiryMs: config.get(options.edekCacheExpiryMs),
  };
}

type EdekCallback = (edek: Edek | Failure) => void;

/** The EDEKs of one key. */
interface Queue {
  /** The oldest come first. */
  ready: { readonly edek: Edek; readonly untilMs: number }[];
  waiting: EdekCallback[];
  isFetching: boolean;
}

/** The maximum number of calls that may wait for the EDEKs of one key. */
const MAX_WAITING = 10_000;
/** The maximum number of keys with cached EDEKs. The oldest key is evicted first. */
const MAX_KEYS = 1000;

/**
 * EDEKs that the leader has fetched in advance (ValueQueue), so that a create in an encryption zone seldom waits for the
 * KMS. Each is handed out once. A KMS that hangs holds up only the creates that find no EDEK of their key.
 */
export class EdekCache {
  readonly provider: KeyProvider;
  private readonly settings: EdekCacheSettings;
  private readonly clock: Clock;
  private readonly queues = new Map<string, Queue>();

  constructor(provider: KeyProvider, settings: EdekCacheSettings, clock: Clock) {
    this.provider = provider;
    this.settings = settings;
    this.clock = clock;
  }

  /** Gives `done` an EDEK of the key: at once if one is cached, otherwise when the KMS has responded. */
  take(keyName: string, done: EdekCallback): void {
    const queue = this.queueOf(keyName);
    const nowMs = this.clock.monotonicMs();
    while (queue.ready[0] !== undefined && queue.ready[0].untilMs < nowMs) queue.ready.shift();
    const next = queue.ready.shift();
    if (next !== undefined) done(next.edek);
    else if (queue.waiting.length < MAX_WAITING) queue.waiting.push(done);
    else done(failure('RetriableException', `Too many calls are waiting for the key provider ${this.provider.uri}`));
    this.refill(keyName, queue);
  }

  /** From now on, only EDEKs of the key that the KMS makes after this call are handed out. */
  drain(keyName: string): void {
    const waiting = this.queues.get(keyName)?.waiting.splice(0) ?? [];
    this.queues.delete(keyName);
    for (const done of waiting) this.take(keyName, done);
  }

  /** Drains all keys. A node that has not led for a while does not know which zones were re-encrypted meanwhile. */
  drainAll(): void {
    for (const keyName of [...this.queues.keys()]) this.drain(keyName);
  }

  private queueOf(keyName: string): Queue {
    let queue = this.queues.get(keyName);
    if (queue !== undefined) return queue;
    for (const [name, { isFetching }] of this.queues) {
      if (this.queues.size < MAX_KEYS) break;
      if (!isFetching) this.queues.delete(name);
    }
    queue = { ready: [], waiting: [], isFetching: false };
    this.queues.set(keyName, queue);
    return queue;
  }

  private refill(keyName: string, queue: Queue): void {
    const { size, lowWatermark, expiryMs } = this.settings;
    if (queue.isFetching || queue.ready.length > size * lowWatermark) return;
    queue.isFetching = true;
    this.provider.generate(keyName, size, (edeks) => {
      queue.isFetching = false;
      if (isFailure(edeks)) {
        // Clients would take a ConnectException as the namenode's own, and fail over.
        const text = `The namenode cannot get an encrypted key for ${keyName} from the key provider: ${edeks.message}`;
        for (const done of queue.waiting.splice(0)) done(failure('IOException', text));
        return;
      }
      const untilMs = this.clock.monotonicMs() + expiryMs;
      const served = queue.waiting.splice(0, edeks.length);
      for (const edek of edeks.slice(served.length)) queue.ready.push({ edek, untilMs });
      for (const [at, done] of served.entries()) done(edeks[at] as Edek);
      if (queue.waiting.length > 0) this.refill(keyName, queue);
    });
  }
}
