import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inQueryOrder } from './flushed-lengths.js';

test('a snapshot asks the first datanode of the pipeline that is not silent, whichever has reported first', () => {
  const orderWith = (silent: string): string[] => {
    const reported = ['other', 'last', 'middle', 'first'].map((uuid) => ({ uuid, isSilent: uuid === silent }));
    return inQueryOrder(reported, ['first', 'middle', 'last']).map(({ uuid }) => uuid);
  };
  assert.deepEqual(orderWith(''), ['first', 'middle', 'last', 'other']);
  assert.deepEqual(orderWith('first'), ['middle', 'last', 'other', 'first']);
});
