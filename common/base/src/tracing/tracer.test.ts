import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openLog } from '../log/index.js';
import { seededRandom, VirtualClock } from '../system/index.js';
import { TraceSampler, type TraceSamplerName } from './sampler.js';
import type { Span } from './span.js';
import { Tracer } from './tracer.js';

const CALLER = { traceId: 'f'.repeat(32), spanId: '1'.repeat(16) };

function make(name: TraceSamplerName, share = 1) {
  const spans: Span[] = [];
  const clock = new VirtualClock();
  const receiver = { add: (span: Span) => void spans.push(span), close: async () => undefined };
  return { spans, clock, tracer: new Tracer(clock, seededRandom(1), new TraceSampler(name, share), receiver) };
}

test('spans of one trace name each other, and say how long they took and why they failed', () => {
  const { tracer, spans, clock } = make('parentbased_always_on');
  const root = tracer.start('put');
  clock.advance(2);
  const child = root.child('create').set('path', '/a');
  clock.advance(3);
  child.end('SafeModeException');
  child.end();
  root.end();
  assert.deepEqual(spans, [child, root]);
  assert.equal(child.traceId, root.traceId);
  assert.equal(child.parentId, root.spanId);
  assert.equal(root.parentId, undefined);
  assert.deepEqual(
    [child.startMs - root.startMs, child.endMs! - child.startMs, child.error],
    [2, 3, 'SafeModeException'],
  );
  assert.match(root.traceParent, /^00-[0-9a-f]{32}-[0-9a-f]{16}-01$/);
});

test('a span that covers an action ends with it, and has the error that ended it', async () => {
  const { tracer, spans } = make('always_on');
  const [good, bad] = [tracer.start('good'), tracer.start('bad')];
  assert.equal(await good.cover(async () => tracer.active), good);
  await assert.rejects(
    bad.cover(() => Promise.reject(new Error('no disk'))),
    /no disk/,
  );
  assert.deepEqual(
    spans.map(({ name, error }) => [name, error]),
    [
      ['good', undefined],
      ['bad', 'Error: no disk'],
    ],
  );
});

test('the caller decides whether a request is traced, unless the sampler does not ask it', () => {
  const decisionsOf = (name: TraceSamplerName): boolean[] => {
    const { tracer } = make(name);
    const callers = [undefined, { ...CALLER, sampled: true }, { ...CALLER, sampled: false }];
    return callers.map((caller) => tracer.serve('call', caller) !== undefined);
  };
  assert.deepEqual(decisionsOf('parentbased_always_on'), [true, true, false]);
  assert.deepEqual(decisionsOf('parentbased_always_off'), [false, true, false]);
  assert.deepEqual(decisionsOf('always_on'), [true, true, true]);
  assert.deepEqual(decisionsOf('always_off'), [false, false, false]);
});

test('ratio sampling selects its share of the traces, and propagates the others as not sampled', () => {
  const { tracer, spans } = make('parentbased_traceidratio', 0.1);
  const roots = Array.from({ length: 10_000 }, () => tracer.start('call'));
  for (const root of roots) root.child('part').end();
  const chosen = roots.filter(({ sampled }) => sampled).length;
  assert.ok(chosen > 800 && chosen < 1200, `${chosen} of 10,000`);
  assert.equal(spans.length, chosen);
  assert.ok(roots.every(({ sampled, traceParent }) => traceParent.endsWith(sampled ? '-01' : '-00')));
});

test('log lines that are written for a traced call have the id of the trace', async () => {
  const { tracer, clock } = make('always_on');
  const lines: string[] = [];
  const { logger } = openLog({ level: 'info', clock, sink: (line) => lines.push(line), facts: () => tracer.logFacts });
  const span = tracer.start('call');
  await span.run(async () => {
    await null;
    logger.child({ part: 'store' }).info('slow');
  });
  logger.info('idle');
  const ids = lines.map((line) => (JSON.parse(line) as { trace_id?: string }).trace_id);
  assert.deepEqual(ids, [span.traceId, undefined]);
  logger.info('first', { path: '/a' });
  logger.info('second');
  assert.doesNotMatch(lines.at(-1)!, /path/);
});
