import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import type { StartExport } from '../export/exports.js';
import { ExportStream } from './export-stream.js';

/** An export of `count` chunks of ten equal bytes, with a spool of 100 bytes. */
function exportOf(count: number) {
  const clock = new VirtualClock();
  const events = new EventEmitter();
  const state = { made: 0, changes: 0, isStopped: false };
  const start: StartExport = (_request, listener) => ({
    more: () =>
      queueMicrotask(() => {
        if (state.made === count) return;
        listener.chunk(Buffer.alloc(10, state.made++));
        events.emit(String(state.made));
        if (state.made === count) listener.ended(count);
      }),
    stop: () => {
      state.isStopped = true;
    },
  });
  const limits = { spoolBytes: 100, stalledChanges: 50 };
  const stream = new ExportStream(start, { clock, changes: () => state.changes, limits }, {} as never);
  const whole = Buffer.concat(Array.from({ length: count }, (_, index) => Buffer.alloc(10, index)));
  return { clock, events, state, stream, whole };
}

test('an export is made to its end although nobody reads it', async () => {
  const { events, stream, whole } = exportOf(9);
  await once(events, '9');
  assert.deepEqual(await buffer(stream), whole);
});

test('an export that is larger than the spool waits for its reader, and loses no byte', async () => {
  const { events, stream, whole } = exportOf(200);
  await once(events, '11');
  assert.deepEqual(await buffer(stream), whole);
});

test('a reader that holds up an export while the namespace changes much is disconnected', async () => {
  const { clock, events, state, stream } = exportOf(200);
  await once(events, '11');
  clock.advance(60_000);
  assert.equal(stream.destroyed, false, 'nothing changes, so the store does not grow');
  const closed = new Promise((resolve) => stream.once('close', resolve));
  const changing = setInterval(() => {
    state.changes += 30;
    clock.advance(1000);
  }, 1);
  await closed;
  clearInterval(changing);
  assert.deepEqual(
    [state.isStopped, state.made, stream.errored?.message],
    [true, 11, 'the client reads the export too slowly'],
  );
});
