import assert from 'node:assert/strict';
import { test } from 'node:test';
import { oneOf, option, parseNumber, parseOptions } from './index.js';

const TABLE = {
  rounds: option.number(3),
  'warm-up': option.number(30, 0),
  streams: option.list('1,4', parseNumber),
  disk: option.value('hdd', oneOf(['hdd', 'cloud'])),
  dir: option.optional(),
  json: option.flag(),
  define: option.settings(),
};

test('options have their defaults, or the values that were given', () => {
  const defaults = { rounds: 3, 'warm-up': 30, streams: [1, 4], disk: 'hdd', dir: undefined, json: false, define: {} };
  assert.deepEqual(parseOptions(TABLE, []), defaults);
  const given = parseOptions(TABLE, ['--warm-up=0', '--streams=8,1,1', '--json', '-Da=b=c', '-Dd=']);
  assert.deepEqual(given, { ...defaults, 'warm-up': 0, streams: [8, 1, 1], json: true, define: { a: 'b=c', d: '' } });
});

test('an invalid value is refused with the name of its option', () => {
  const messages = {
    '--rounds=0': '--rounds: "0" is not a number of at least 1',
    '--warm-up=': '--warm-up: "" is not a number of at least 0',
    '--streams=1,x': '--streams: "x" is not a number of at least 1',
    '--disk=ssd': '--disk: "ssd" is not one of hdd, cloud',
    '-Dkey': '--define: "key" is not KEY=VALUE',
  };
  for (const [word, message] of Object.entries(messages)) assert.throws(() => parseOptions(TABLE, [word]), { message });
});
