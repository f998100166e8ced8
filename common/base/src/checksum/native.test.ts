import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNativeBlake3 } from './native.js';

test('loading the BLAKE3 package makes no DNS lookups for the open sockets', (context) => {
  const excluded: unknown[] = [];
  const { getReport } = process.report;
  context.mock.method(process.report, 'getReport', () => {
    excluded.push(Reflect.get(process.report, 'excludeNetwork'));
    return getReport();
  });
  createNativeBlake3();
  assert.deepEqual(excluded, [true]);
});
