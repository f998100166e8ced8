import { ByteReader, type Codec, encodeToBytes } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { VirtualClock } from '@rfs/base/system';
import type { GetRegionRequest, GetStoreRequest } from '../generated/pd.js';
import type { BatchGetRequest, Context, ScanRequest } from '../generated/tikv.js';
import { TikvClient } from './client.js';
import { decodeMemcomparableKey, encodeMemcomparableKey } from './keys.js';
import type { GrpcMethod, Transport } from './transport.js';

export const textToBytes = (text: string): Buffer => Buffer.from(text);
export const bytesToText = (value: Uint8Array | undefined): string => Buffer.from(value ?? []).toString();

/** Three voters, and a learner. */
const PEERS = [{ store_id: 9, role: 1 }, { store_id: 1 }, { store_id: 2 }, { store_id: 3 }];

type Fields = Record<string, unknown>;
/**
 * What the next call of a method gets: a response, an error of the connection, or a function that makes one of these.
 */
type Step = Fields | Error | (() => Fields | Error);

/**
 * PD and TiKV for tests of the client's decisions. It has regions and checks that calls fit them. Every key has itself in
 * upper case as its value, and writes succeed without an effect. Other answers come from a script. Waiting takes no time.
 */
export class ScriptedTikvCluster implements Transport {
  readonly time = new VirtualClock(1_000_000);
  readonly calls: { name: string; address: string; request: Fields }[] = [];
  readonly client: TikvClient;
  /** The keys at which regions start. Its length is the version of their epochs. */
  starts = [''];
  leaderStore = 1;
  /** The leader that PD names, if it is behind. */
  reportedLeaderStore: number | undefined;
  pdLeader = 'pd1';
  readonly down = new Set<string>();
  private readonly scripts = new Map<string, Step[]>();
  private logical = 0;

  constructor() {
    const clock: Clock = {
      nowMs: () => this.time.nowMs(),
      monotonicMs: () => this.time.monotonicMs(),
      setTimer: (delayMs, action) => {
        setImmediate(() => this.time.fireNext());
        return this.time.setTimer(delayMs, action);
      },
    };
    this.client = new TikvClient({ pd: ['pd1'], transport: this, clock, timeoutMs: 10_000 });
  }

  script(name: string, ...steps: Step[]): void {
    this.scripts.set(name, steps);
  }

  requests<Request>(name: string): Request[] {
    return this.calls.filter((call) => call.name === name).map(({ request }) => request as Request);
  }

  async call<Request, Response>(
    address: string,
    method: GrpcMethod<Request, Response>,
    sent: Request,
  ): Promise<Response> {
    const name = method.path.split('/')[2]!;
    const request = overTheWire(method.request, sent) as Fields;
    this.calls.push({ name, address, request });
    if (this.down.has(address)) throw new Error(`${address} is down`);
    const step = this.scripts.get(name)?.shift();
    const answer = (typeof step === 'function' ? step() : step) ?? this.answer(address, name, request);
    if (answer instanceof Error) throw answer;
    const empty = { header: { cluster_id: 2n ** 62n + 1n }, members: [], pairs: [], errors: [], locks: [] };
    return overTheWire(method.response, { ...empty, ...answer } as Response);
  }

  close(): void {
    this.down.add('store1');
  }

  private answer(address: string, name: string, request: Fields): Fields | Error {
    if (name.startsWith('Kv')) return this.answerAsStore(address, name, request);
    const member = (host: string) => ({ client_urls: [`http://${host}`] });
    if (name === 'GetMembers') return { members: ['pd1', 'pd2'].map(member), leader: member(this.pdLeader) };
    if (address !== this.pdLeader) return new Error('not leader');
    if (name === 'Tso') return { timestamp: { physical: this.time.nowMs(), logical: ++this.logical } };
    if (name === 'GetStore') return { store: { address: `store${(request as GetStoreRequest).store_id}` } };
    if (!name.endsWith('Region')) return {};
    const key = bytesToText(decodeMemcomparableKey((request as GetRegionRequest).region_key));
    const id = this.starts.findLastIndex((start) => start <= key) - (name === 'GetPrevRegion' ? 1 : 0);
    const [start_key, end_key] = [id, id + 1].map((at) =>
      this.starts[at] ? encodeMemcomparableKey(textToBytes(this.starts[at])) : undefined,
    );
    const region = { id, start_key, end_key, region_epoch: { version: this.starts.length }, peers: PEERS };
    return { region, leader: { store_id: this.reportedLeaderStore ?? this.leaderStore } };
  }

  private answerAsStore(address: string, name: string, request: Fields): Fields {
    const { region_id = 0, region_epoch } = request.context as Context;
    const leader = { store_id: this.leaderStore };
    if (address !== `store${this.leaderStore}`)
      return { region_error: { message: 'not leader', not_leader: { leader } } };
    if (region_epoch?.version !== this.starts.length) return { region_error: { epoch_not_match: {} } };
    const keys =
      name === 'KvScan' ? scan(request) : ((request as Partial<BatchGetRequest>).keys ?? []).map(bytesToText);
    if (keys.some((key) => this.starts.findLastIndex((start) => start <= key) !== region_id)) {
      return { error: { abort: `not all of ${keys} are in region ${region_id}` } };
    }
    return { pairs: keys.map((key) => ({ key: textToBytes(key), value: textToBytes(key.toUpperCase()) })) };
  }
}

/** The keys that a scan finds are the letters. */
function scan({ start_key, end_key, reverse, limit }: ScanRequest): string[] {
  const [start = '', end] = (reverse ? [end_key, start_key] : [start_key, end_key]).map(bytesToText);
  const keys = [...'abcdefghijklmnopqrstuvwxyz'].filter((key) => key >= start && (!end || key < end));
  return (reverse ? keys.reverse() : keys).slice(0, limit);
}

function overTheWire<T>(codec: Codec<T>, message: T): T {
  const wire = encodeToBytes(codec, message);
  return codec.decode(new ByteReader(wire), wire.length);
}
