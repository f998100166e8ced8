import assert from 'node:assert/strict';
import { test } from 'node:test';
import { status as GrpcStatus } from '@grpc/grpc-js';
import { parseTicket } from './requests.js';

test('the range of a ticket has two numbers, and anything else is an invalid argument', () => {
  const read = (range: unknown) =>
    parseTicket(Buffer.from(JSON.stringify({ file: ['/f', '1'], schemaFile: ['/f', '1'], range })));
  assert.deepEqual((read([0, 2]) as { range: unknown }).range, { from: 0, to: 2 });
  assert.throws(() => read([{ toString: 1 }, 2]), { code: GrpcStatus.INVALID_ARGUMENT });
});
