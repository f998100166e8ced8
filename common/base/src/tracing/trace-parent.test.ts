import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { formatTraceParent, parseTraceParent, traceParentFromSpanContext } from './trace-parent.js';

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';
const SPAN = '00f067aa0ba902b7';
const GOOD = `00-${TRACE}-${SPAN}-01`;

test('the header of W3C Trace Context is read and written', () => {
  const parent = parseTraceParent(GOOD)!;
  assert.deepEqual(parent, { traceId: TRACE, spanId: SPAN, sampled: true });
  assert.equal(formatTraceParent(parent), GOOD);
  assert.equal(parseTraceParent(`00-${TRACE}-${SPAN}-00`)?.sampled, false);
  assert.equal(formatTraceParent({ ...parent, sampled: false }), `00-${TRACE}-${SPAN}-00`);
  assert.equal(parseTraceParent(`cc-${TRACE}-${SPAN}-01-what-the-future-brings`)?.spanId, SPAN);
});

test('a malformed traceparent header is ignored', () => {
  const bad = [
    '',
    GOOD.slice(1),
    `${GOOD}-more`,
    `cc${GOOD.slice(2)}more`,
    `ff${GOOD.slice(2)}`,
    GOOD.toUpperCase(),
    `00-${'0'.repeat(32)}-${SPAN}-01`,
    `00-${TRACE}-${'0'.repeat(16)}-01`,
    'x'.repeat(1_000_000),
  ];
  for (const text of bad) assert.equal(parseTraceParent(text), undefined, text.slice(0, 80));
});

test("the trace field of Hadoop's RPC header carries the W3C traceparent text", () => {
  assert.equal(traceParentFromSpanContext(Buffer.from(GOOD))?.traceId, TRACE);
  for (const bytes of [undefined, new Uint8Array(0), new Uint8Array(55), Buffer.from(`${GOOD}-more`)]) {
    assert.equal(traceParentFromSpanContext(bytes), undefined);
  }
});

test('parsed trace ids do not retain a long traceparent header in memory', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const used = (): number => {
    collect();
    return process.memoryUsage().heapUsed;
  };
  const before = used();
  const parents = Array.from({ length: 1000 }, () =>
    parseTraceParent(Buffer.from(`01${GOOD.slice(2)}-${'x'.repeat(16_000)}`).toString('latin1')),
  );
  assert.ok(used() - before < 4_000_000);
  assert.equal(parents.at(-1)?.traceId, TRACE);
});
