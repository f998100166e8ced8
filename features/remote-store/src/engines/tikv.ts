import type { TikvLocation } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type {
  KeyRangeRequest,
  RemoteStoreEngine,
  RemoteStoreReadRequest,
  RemoteStoreReadResult,
  Row,
  RowWrite,
} from '@rfs/namenode/store';
import { TikvClient } from '../tikv/index.js';
import { GrpcTransport } from '../tikv/transport.js';
import { pageFetchLimit, toRangePage } from './pagination.js';

/** The keys of all namespaces of rfs begin with `rfs/`. These ranges have all other keys. */
const FOREIGN_KEYS = [
  { start: Buffer.from(''), end: Buffer.from('rfs/') },
  { start: Buffer.from('rfs0'), end: Buffer.from('') },
];
/** TiKV's clients treat an empty value as absent, so each value begins with this byte. */
const VALUE_PREFIX = Uint8Array.of(0);
/** TiKV limits a scan only by its rows, and a row of extended attributes has up to 512 KB by default. */
const ROWS_PER_SCAN = 256;
/** How long replaced versions are kept, and how often the safe point is advanced. TiDB has the same default. */
const GC_PERIOD_MS = 10 * 60_000;

/** A namespace in TiKV (docs/contributing/formats/store.md). The head is the primary key of every transaction. */
export class TikvEngine implements RemoteStoreEngine {
  private readonly client: TikvClient;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly headKey: Uint8Array;
  private readonly rowPrefix: Uint8Array;
  private nextGcMs: number;

  constructor({ pd, name, tls }: TikvLocation, timeoutMs: number, clock: Clock, log: Logger) {
    this.client = new TikvClient({ pd, transport: new GrpcTransport(tls), clock, timeoutMs });
    this.clock = clock;
    this.log = log;
    this.headKey = Buffer.from(`rfs/${name}/h`);
    this.rowPrefix = Buffer.from(`rfs/${name}/r`);
    this.nextGcMs = clock.monotonicMs() + GC_PERIOD_MS;
  }

  async read(request: RemoteStoreReadRequest): Promise<RemoteStoreReadResult> {
    const snapshot = await this.client.snapshot();
    const scan = async (range: KeyRangeRequest) => {
      const rows: Row[] = [];
      for (let { from, to } = range; ;) {
        const limit = Math.min(ROWS_PER_SCAN, pageFetchLimit(range) - rows.length);
        const pairs = await snapshot.scan({ start: this.keyOf(from), end: this.keyOf(to) }, limit, range.reverse);
        for (const { key, value } of pairs)
          rows.push({ key: key.subarray(this.rowPrefix.length), value: unwrap(value) });
        const page = toRangePage(range, rows);
        if (page.hasMore || pairs.length < limit) return page;
        const { key } = rows.at(-1) as Row;
        if (range.reverse) to = key;
        else from = Buffer.concat([key, Buffer.alloc(1)]);
      }
    };
    const [found, ranges] = await Promise.all([
      snapshot.get([this.headKey, ...request.keys.map((key) => this.keyOf(key))]),
      Promise.all(request.ranges.map(scan)),
    ]);
    const [head, ...values] = found.map((value) => value && unwrap(value));
    return { head, values, ranges };
  }

  async commit(
    expectedHead: Uint8Array | undefined,
    newHead: Uint8Array,
    writes: readonly RowWrite[],
  ): Promise<boolean> {
    const mutations = [
      { key: this.headKey, value: wrap(newHead) },
      ...writes.map(({ key, value }) => ({ key: this.keyOf(key), value: value === null ? undefined : wrap(value) })),
    ];
    const isCommitted = await this.client.transact(async (snapshot) => {
      const [head] = await snapshot.get([this.headKey]);
      const isExpected = head && expectedHead ? wrap(expectedHead).equals(head) : head === expectedHead;
      return isExpected ? mutations : [];
    });
    if (this.clock.monotonicMs() >= this.nextGcMs) {
      this.nextGcMs = this.clock.monotonicMs() + GC_PERIOD_MS;
      this.collectGarbage().catch((error) => this.log.warn('the GC safe point of TiKV was not advanced', { error }));
    }
    return isCommitted;
  }

  /**
   * TiKV keeps old versions until a client advances the safe point, which applies to the whole cluster. So rfs does
   * that only if the cluster has no keys of other applications. Commits call this from time to time.
   */
  async collectGarbage(): Promise<void> {
    const snapshot = await this.client.snapshot();
    const foreign = await Promise.all(FOREIGN_KEYS.map((range) => snapshot.scan(range, 1)));
    if (foreign.flat().length === 0) await this.client.advanceSafePoint(GC_PERIOD_MS);
    else this.log.info('TiKV contains keys of another application, so rfs does not advance the GC safe point');
  }

  close(): Promise<void> {
    this.client.close();
    return Promise.resolve();
  }

  private keyOf(key: Uint8Array): Buffer {
    return Buffer.concat([this.rowPrefix, key]);
  }
}

function wrap(value: Uint8Array): Buffer {
  return Buffer.concat([VALUE_PREFIX, value]);
}

function unwrap(value: Uint8Array): Uint8Array {
  return value.subarray(VALUE_PREFIX.length);
}
