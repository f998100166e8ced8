import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import type {
  KeyRangeRequest,
  RemoteStoreEngine,
  RemoteStoreReadRequest,
  RemoteStoreReadResult,
  RowWrite,
} from '@rfs/namenode/store';
import { InMemoryRemoteStoreEngine } from '@rfs/namenode/store';

/** Makes an empty store for one test. Each call of the result opens another engine on it. */
export type TestStoreFactory = (t: TestContext) => Promise<() => Promise<RemoteStoreEngine>>;

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
const text = (value: Uint8Array | undefined) => value && Buffer.from(value).toString('latin1');
const put = (key: string, value: string): RowWrite => ({ key: bytes(key), value: bytes(value) });
const ALL: KeyRangeRequest = {
  from: bytes(''),
  to: bytes('\xff\xff\xff'),
  reverse: false,
  maxRows: 1000,
  maxBytes: 1e9,
};
const EVERYTHING: RemoteStoreReadRequest = { keys: [], ranges: [ALL] };

function shown({ head, values, ranges }: RemoteStoreReadResult) {
  return {
    head: text(head),
    values: values.map(text),
    ranges: ranges.map(({ rows, hasMore }) => ({ hasMore, rows: rows.map((row) => [text(row.key), text(row.value)]) })),
  };
}

/** The tests that every {@link RemoteStoreEngine} must pass. */
export function defineEngineConformanceTests(name: string, newStore: TestStoreFactory): void {
  test(`${name}: a commit takes effect only with the expected value of the head row`, async (t) => {
    const engine = await (await newStore(t))();
    const state = async () => shown(await engine.read({ keys: [bytes('a')], ranges: [ALL] }));
    assert.equal(await engine.commit(bytes('0'), bytes('1'), [put('a', 'x')]), false);
    assert.deepEqual(await state(), { head: undefined, values: [undefined], ranges: [{ hasMore: false, rows: [] }] });
    assert.equal(await engine.commit(undefined, bytes('1'), [put('a', '')]), true);
    for (const wrong of [undefined, bytes('0'), bytes('')]) {
      assert.equal(await engine.commit(wrong, bytes('2'), [{ key: bytes('a'), value: null }, put('b', 'y')]), false);
    }
    assert.deepEqual(await state(), { head: '1', values: [''], ranges: [{ hasMore: false, rows: [['a', '']] }] });
    assert.equal(await engine.commit(bytes('1'), bytes('2'), []), true);
    assert.equal((await state()).head, '2');
  });

  test(`${name}: two stores share nothing`, async (t) => {
    const [one, other] = [await (await newStore(t))(), await (await newStore(t))()];
    await one.commit(undefined, bytes('1'), [put('a', 'x')]);
    assert.deepEqual(
      shown(await other.read(EVERYTHING)),
      shown(await new InMemoryRemoteStoreEngine().read(EVERYTHING)),
    );
  });

  test(`${name}: random commits and reads give what they give in memory`, async (t) => {
    const [engine, model] = [await (await newStore(t))(), new InMemoryRemoteStoreEngine()];
    const random = seededRandom(7);
    const some = <T>(most: number, make: () => T): T[] => Array.from({ length: random.below(most + 1) }, make);
    const letter = () => '\x00\x01\\"\x7f\x80\xff'[random.below(7)]!;
    const key = () => letter() + some(2, letter).join('');
    const range = (): KeyRangeRequest => {
      const [from, to] = [key(), key()].sort().map(bytes) as [Buffer, Buffer];
      return {
        from,
        to,
        reverse: random.below(2) === 0,
        maxRows: 1 + random.below(30),
        maxBytes: 1 + random.below(150),
      };
    };
    for (let step = 0; step < 40; step++) {
      const writes = [...new Set(some(30, key))].map((each) =>
        random.below(3) === 0 ? { key: bytes(each), value: null } : put(each, some(6, letter).join('')),
      );
      const { head } = model;
      for (const each of [engine, model]) assert.equal(await each.commit(head, bytes(`${step}`), writes), true);
      const request = { keys: some(10, key).map(bytes), ranges: [ALL, ...some(6, range)] };
      assert.deepEqual(shown(await engine.read(request)), shown(await model.read(request)));
    }
  });

  test(`${name}: a commit of megabytes with the longest keys is read again in pages`, async (t) => {
    const engine = await (await newStore(t))();
    const keyOf = (at: number) =>
      String(at)
        .padStart(5, '0')
        .padEnd(at % 100 === 0 ? 511 : 20, '.');
    const rows = Array.from({ length: 6000 }, (_, at) => [keyOf(at), 'v'.repeat(at % 3000 === 0 ? 1e6 : 100)] as const);
    assert.equal(
      await engine.commit(undefined, bytes('1'), rows.map(([key, value]) => put(key, value)).reverse()),
      true,
    );
    const found: (string | undefined)[][] = [];
    for (let hasMore = true; hasMore;) {
      const from = bytes(`${found.at(-1)?.[0] ?? ''}\0`);
      const [page] = shown(await engine.read({ keys: [], ranges: [{ ...ALL, from, maxRows: 1e6 }] })).ranges;
      for (const row of page!.rows) found.push(row);
      hasMore = page!.hasMore;
    }
    assert.deepEqual(found, rows);
    const downwards = { ...ALL, reverse: true, maxRows: 4000, maxBytes: 1e6 };
    const { ranges } = shown(await engine.read({ keys: [], ranges: [downwards] }));
    assert.deepEqual(ranges, [{ hasMore: true, rows: rows.slice(3000).reverse() }]);
  });

  test(`${name}: a first commit that comes late is refused, also while another writer goes on`, async (t) => {
    const open = await newStore(t);
    const [winner, late] = await Promise.all([open(), open()]);
    assert.equal(await winner.commit(undefined, bytes('0'), []), true);
    const proceed = async (): Promise<void> => {
      for (let count = 0; count < 200; count++)
        assert.equal(await winner.commit(bytes(`${count}`), bytes(`${count + 1}`), []), true);
    };
    const begin = async (): Promise<void> => {
      for (let count = 0; count < 200; count++) assert.equal(await late.commit(undefined, bytes('late'), []), false);
    };
    await Promise.all([proceed(), begin()]);
  });

  test(`${name}: exactly one racing writer wins each compare-and-swap of the head, and readers see only whole commits`, async (t) => {
    const open = await newStore(t);
    const keys = ['\x01', 'a', 'm', 'z', '\xff'];
    const won: number[] = [];
    const race = async (engine: RemoteStoreEngine): Promise<void> => {
      for (;;) {
        const least = won.at(-1) ?? 0;
        const { head, values, ranges } = shown(await engine.read({ keys: keys.map(bytes), ranges: [ALL] }));
        const count = Number(head ?? 0);
        assert.ok(count >= least, 'a read has missed a commit');
        assert.deepEqual(values, Array(keys.length).fill(head));
        assert.deepEqual(ranges[0]?.rows, head === undefined ? [] : keys.map((key) => [key, head]));
        if (count === 50) return;
        const writes = keys.map((key) => put(key, `${count + 1}`));
        const expected = head === undefined ? undefined : bytes(head);
        if (await engine.commit(expected, bytes(`${count + 1}`), writes)) won.push(count + 1);
      }
    };
    await Promise.all((await Promise.all([open(), open(), open(), open()])).map(race));
    assert.deepEqual(
      won.toSorted((a, b) => a - b),
      Array.from({ length: 50 }, (_, at) => at + 1),
    );
  });
}
