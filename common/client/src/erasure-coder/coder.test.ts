import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { type ErasureCodingPolicy, SYSTEM_EC_POLICIES } from '@rfs/protocol/erasure-coding';
import * as fc from 'fast-check';
import { ErasureCoder } from './coder.js';

function policyOf(codec: string, dataUnits: number, parityUnits: number): ErasureCodingPolicy {
  return { id: 64, name: `${codec}-${dataUnits}-${parityUnits}`, codec, dataUnits, parityUnits, cellSizeBytes: 1024 };
}

const range = (from: number, count: number) => Array.from({ length: count }, (_, at) => from + at);

/** The parity of Hadoop 3.4.1's RSRawEncoder and XORRawEncoder, where byte i of data unit j is 37 j² + i (j + 11) + 5. */
const RECORDED: readonly [string, number, string[]][] = [
  ['xor', 2, ['2f2659686b5a352cd7fed1d033524d745f36c9d8']],
  ['rs', 3, ['8f469b0e04fde30e84969055e4a65355844d302e', 'a83b63b101c162aa51c22c196204b3736717ed27']],
  [
    'rs',
    6,
    [
      '92e9ead8fb09e0b6c60342415f6522d670b1c564',
      '452542bbd29fb46a6fc9c198e011c9c158e53057',
      '045712379a6ed5ed912c0c7fd016be687fb8724b',
    ],
  ],
  [
    'rs',
    10,
    [
      'a38bfda33574c0d35accaf767f5b51a9151f76a0',
      'ae6da1e0726c2536d552499db1f829a182369b9f',
      'c3247f4dc0f2ea23d6888f2735f85cee42db8986',
      '43cbba6aae3f99ef52d38b94ef485797e93bddb1',
    ],
  ],
  [
    'rs',
    12,
    [
      '9b904255d99202258f99d1f5d6b1bd4da6082d7d',
      '6f592ee8515ed675cac5aefd5ff71d893b77b706',
      '1f982d2689548d6b990f8623554b450284120eca',
      '28719e47e5debee6be559bc3545cf0539fc5432e',
    ],
  ],
];

test('parity has the same bytes as in Hadoop', () => {
  for (const [codec, dataUnits, parity] of RECORDED) {
    const unit = (j: number) => Uint8Array.from(range(0, 20), (i) => 37 * j * j + i * (j + 11) + 5);
    const data = new Map(range(0, dataUnits).map((j) => [j, [unit(j)]]));
    const coder = new ErasureCoder(policyOf(codec, dataUnits, parity.length));
    const computed = coder.compute(data, range(dataUnits, parity.length), 20);
    assert.deepEqual(
      computed.map((cell) => cell.toString('hex')),
      parity,
    );
  }
});

test('any internal blocks can be computed from any others, from cells of any length and in any pieces', async () => {
  const random = seededRandom('coder');
  const cases = fc.constantFrom(...RECORDED).chain(([codec, dataUnits, { length: parityUnits }]) =>
    fc.record({
      policy: fc.constant(policyOf(codec, dataUnits, parityUnits)),
      order: fc.shuffledSubarray(range(0, dataUnits + parityUnits), { minLength: dataUnits + parityUnits }),
      length: fc.oneof(fc.integer({ min: 1, max: 40 }), fc.integer({ min: 16_000, max: 50_000 })),
    }),
  );
  await fc.assert(
    fc.property(cases, ({ policy, order, length }) => {
      const { dataUnits, parityUnits } = policy;
      const coder = new ErasureCoder(policy);
      const data = range(0, dataUnits).map(() => random.bytes(random.below(length + 1)));
      const parity = coder.compute(new Map(data.map((cell, j) => [j, [cell]])), range(dataUnits, parityUnits), length);
      const units = [...data, ...parity];
      const inPieces = (cell: Uint8Array, cut = random.below(length)) => [cell.subarray(0, cut), cell.subarray(cut)];
      const sources = new Map(order.slice(0, dataUnits).map((index) => [index, inPieces(units[index]!)]));
      const lost = order.slice(dataUnits);
      for (const [at, cell] of coder.compute(sources, lost, length).entries()) {
        const padded = Buffer.alloc(length);
        padded.set(units[lost[at]!]!);
        assert.ok(cell.equals(padded), `unit ${lost[at]}`);
      }
    }),
  );
});

test('an erasure coding policy with an unsupported codec is refused by name', () => {
  const legacy = SYSTEM_EC_POLICIES.find(({ codec }) => codec === 'rs-legacy')!;
  assert.throws(() => new ErasureCoder(legacy), /RS-LEGACY-6-3-1024k has the codec rs-legacy/);
  assert.throws(() => new ErasureCoder(policyOf('xor', 2, 2)), /xor with one parity unit/);
  assert.throws(() => new ErasureCoder(policyOf('rs', 14, 3)), /no block group/);
});
