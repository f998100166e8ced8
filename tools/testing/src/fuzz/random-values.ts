import type { Random } from '@rfs/base/env';
import { pick } from './mutate.js';

const DEEPEST = 3;

/** Texts at the edges of what parsers of numbers, names, paths and lists expect. */
const ODD_TEXTS: readonly string[] = [
  ...[
    '',
    ' ',
    '0',
    '1',
    '-1',
    '1.5',
    '1e999',
    'NaN',
    '0x10',
    '10001',
    '2147483648',
    '9223372036854775808',
    'true',
    'null',
  ],
  ...['/', '//', '.', '..', '../x', 'a/', 'a//b', 'a:b', '.snapshot', '/.reserved/raw', '.reserved/.inodes/16385'],
  ...[
    '%',
    '%00',
    '%c3%28',
    '%2e%2e',
    '\0',
    '\r\n',
    '*',
    ',',
    '=',
    '&',
    '"',
    '<',
    '&#0;',
    '@',
    '@0',
    'ü',
    '\u{1f600}',
    '\uffff',
  ],
  ...['__proto__', 'constructor', 'toString', 'x'.repeat(300), 'x/'.repeat(600), 'x'.repeat(5000)],
];

/** Mostly one of the usual texts, and once in so many times an odd one. */
export function pickUsualOrOddText(random: Random, usual: readonly string[], oneIn = 4): string {
  return pick(random, usual.length === 0 || random.below(oneIn) === 0 ? ODD_TEXTS : usual);
}

/** A JSON value of any shape. */
function randomJson(random: Random, depth = 0): unknown {
  const some = <T>(make: () => T): T[] => Array.from({ length: depth < DEEPEST ? random.below(4) : 0 }, make);
  return pick<() => unknown>(random, [
    () => pick(random, [null, true, 0, -1, 0.5, 128, 2 ** 31, 2 ** 64, 1e308]),
    () => pickUsualOrOddText(random, []),
    () => some(() => randomJson(random, depth + 1)),
    () =>
      Object.fromEntries(
        some(() => [pickUsualOrOddText(random, ['toString', 'valueOf'], 2), randomJson(random, depth + 1)]),
      ),
  ])();
}

/** A copy of a JSON value in which some parts, at any depth, are replaced by random ones. */
export function damagedJson(random: Random, value: unknown): unknown {
  if (random.below(12) === 0) return randomJson(random);
  if (Array.isArray(value)) return value.map((each) => damagedJson(random, each));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, damagedJson(random, each)]));
}
