import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Logger, silentLogger } from '../log/index.js';
import { VirtualClock } from '../system/index.js';
import { Lifecycle } from './index.js';

function setUp() {
  const clock = new VirtualClock();
  const events: string[] = [];
  const note = (message: string, facts?: object): void => {
    events.push(`${message}: ${(facts as { component?: string }).component ?? ''}`);
  };
  const logger: Logger = { ...silentLogger, error: note };
  return { clock, events, lifecycle: new Lifecycle(clock, logger, 1000) };
}

test('components are closed once, in reverse order of opening', async () => {
  const { events, lifecycle } = setUp();
  for (const name of ['store', 'journal', 'server']) {
    const component = await lifecycle.open(
      name,
      async () => name,
      async (opened) => {
        await null;
        events.push(opened);
      },
    );
    assert.equal(component, name);
  }
  lifecycle.add('pid file', () => {
    events.push('pid file');
  });
  assert.deepEqual(await Promise.all([lifecycle.close(), lifecycle.close()]), [true, true]);
  assert.deepEqual(events, ['pid file', 'server', 'journal', 'store']);
  await assert.rejects(
    lifecycle.open(
      'late',
      () => 1,
      () => undefined,
    ),
    /late is not opened/,
  );
});

test('when a component fails to open, the components before it are closed', async () => {
  const { events, lifecycle } = setUp();
  await lifecycle.open(
    'one',
    () => 1,
    () => void events.push('one closed'),
  );
  const failing = lifecycle.open(
    'two',
    () => Promise.reject(new Error('port in use')),
    () => assert.fail(),
  );
  await assert.rejects(failing, /port in use/);
  assert.deepEqual(events, ['one closed']);
});

test('when a component fails to close or hangs, the others are still closed', async () => {
  const { clock, events, lifecycle } = setUp();
  lifecycle.add('first', () => void events.push('first'));
  lifecycle.add('hangs', () => {
    queueMicrotask(() => clock.advance(1000));
    return new Promise(() => undefined);
  });
  lifecycle.add('throws', () => {
    throw new Error('no');
  });
  assert.equal(await lifecycle.close(), false);
  assert.deepEqual(events, [
    'a component failed to close: throws',
    'a component did not close in time: hangs',
    'first',
  ]);
});

test('a component that is still opening at shutdown is closed too', async () => {
  const { events, lifecycle } = setUp();
  let opened: (value: string) => void = () => undefined;
  const opening = lifecycle.open(
    'slow',
    () =>
      new Promise<string>((resolve) => {
        opened = resolve;
      }),
    () => void events.push('slow closed'),
  );
  await lifecycle.close();
  opened('part');
  await assert.rejects(opening, /shutting down/);
  assert.deepEqual(events, ['slow closed']);
});

test('progress restarts the shutdown timeout, until the timeout has expired once', async () => {
  const { clock, events, lifecycle } = setUp();
  lifecycle.add('map', () => new Promise(() => undefined));
  const closed = lifecycle.close();
  for (let step = 0; step < 5; step++) {
    clock.advance(900);
    assert.equal(lifecycle.extendTimeout(), true);
  }
  assert.deepEqual(events, []);
  clock.advance(1000);
  assert.deepEqual([await closed, lifecycle.extendTimeout()], [false, false]);
});
