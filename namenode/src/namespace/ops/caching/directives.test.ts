import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandKind } from '../../../generated/command.js';
import { MAX_CACHE_DIRECTIVES, updateCacheDirectiveCounters } from '../../cache-rows.js';
import { NamespaceHarness } from '../../harness.fixture.js';

test('one pool cannot take all cache directives, also not by moving them in from another pool', () => {
  const h = NamespaceHarness.made();
  for (const name of ['greedy', 'other']) h.run('root', CommandKind.ADD_CACHE_POOL, { name });
  const directive = (pool: string) => ({ path: '/d', pool });
  const add = (pool: string) => h.outcome('root', CommandKind.ADD_CACHE_DIRECTIVE, directive(pool));
  // Ten directives are free, so the pool gets five.
  h.store.write((writer) => updateCacheDirectiveCounters(writer, MAX_CACHE_DIRECTIVES - 10, 1));
  for (let count = 0; count < 5; count++) assert.equal(typeof add('greedy'), 'number');
  assert.equal(add('greedy'), 'InvalidRequestException');
  const id = add('other') as number;
  assert.equal(
    h.outcome('root', CommandKind.MODIFY_CACHE_DIRECTIVE, { id, pool: 'greedy' }),
    'InvalidRequestException',
  );
  for (const id of [1, 2]) h.run('root', CommandKind.REMOVE_CACHE_DIRECTIVE, { id });
  assert.equal(typeof add('greedy'), 'number');
});
