import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { SupervisedDaemon } from './daemon.js';
import type { DaemonPlan } from './plan.js';

test('the start of a daemon that is not ready in time fails with the end of its log', async (t) => {
  const confDirectory = mkdtempSync(join(tmpdir(), 'rfs-daemon-'));
  t.after(() => rmSync(confDirectory, { recursive: true }));
  const plan = {
    id: 'datanode1',
    command: 'datanode',
    confDirectory,
    logFile: join(confDirectory, 'log'),
  } as DaemonPlan;
  writeFileSync(plan.logFile, 'the last line\n');
  const clock = new VirtualClock();
  const watcher = { died: () => undefined, serves: () => undefined, changed: () => undefined };
  const daemon = new SupervisedDaemon(plan, { clock, watcher, restarts: false, environment: {} });
  const started = daemon.start(60_000);
  clock.advance(60_000);
  const stopped = daemon.stop(1);
  clock.advance(1);
  await assert.rejects(started, /datanode1 is not ready after 60 s\nthe last line/);
  await stopped;
});
