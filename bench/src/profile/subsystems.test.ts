import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { join } from 'node:path';
import { test } from 'node:test';
import { withScratchDirectory } from '../peers/index.js';
import { groupBySubsystem } from './subsystems.js';

const BUNDLE = ['// namenode/dist/store/lmdb.js', 'put', '// common/base/dist/bytes/writer.js', 'utf8'];

test('a shared module is charged to its caller, and the figures add up to the CPU time of the thread', () =>
  withScratchDirectory('profile', async (directory) => {
    const bundle = join(directory, 'dist/bundle/rfs.cjs');
    mkdirSync(join(directory, 'dist/bundle'), { recursive: true });
    writeFileSync(bundle, BUNDLE.join('\n'));
    const node = (
      id: number,
      functionName: string,
      hitCount: number,
      children: number[] = [],
    ): Profiler.ProfileNode => {
      const lineNumber = BUNDLE.indexOf(functionName);
      const callFrame = { functionName, url: lineNumber < 0 ? '' : bundle, lineNumber, columnNumber: 0, scriptId: '' };
      return { id, callFrame, hitCount, children };
    };
    const nodes = [node(1, '(root)', 0, [2, 3]), node(2, '(idle)', 9), node(3, 'put', 3, [4]), node(4, 'utf8', 1)];
    const profile = { nodes, startTime: 0, endTime: 0, timeDeltas: [100, 100, 5000] };
    const grouped = (threadUs: number) => groupBySubsystem(profile, threadUs).map((cost) => Object.values(cost));
    assert.deepEqual(grouped(450), [
      ['store', 'put namenode/store/lmdb.js', 300],
      ['store', 'utf8 common/base/bytes/writer.js', 100],
      ['kernel, sockets, event loop', '(system calls of the event loop)', 50],
    ]);
    assert.deepEqual(grouped(200), [
      ['store', 'put namenode/store/lmdb.js', 150],
      ['store', 'utf8 common/base/bytes/writer.js', 50],
    ]);
  }));
