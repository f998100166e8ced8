import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '@rfs/base/env';
import type { DfsInputStream, FileStatus, OutputStreamWithStatus } from '@rfs/client/dfs';
import { BENCHMARKS, type BenchmarkClient, type BenchmarkResult } from './benchmarks.js';

const LASTS_MS = 200;

/** A file system in which every call takes 1 ms, and no two run at the same time. */
function fake() {
  const state = { nowMs: 0 };
  const files = new Map<string, number>();
  const call = (): void => {
    state.nowMs++;
  };
  const client: BenchmarkClient = {
    mkdirs: async () => {
      call();
      return true;
    },
    getFileInfo: async (path) => {
      call();
      return path.includes('/small/') && !files.has(path) ? undefined : ({} as FileStatus);
    },
    create: async (path) => {
      call();
      files.set(path, 0);
      const write = async (bytes: Uint8Array): Promise<void> => {
        call();
        files.set(path, (files.get(path) as number) + bytes.length);
      };
      return { write, close: async () => call() } as unknown as OutputStreamWithStatus;
    },
    open: async (path) => {
      call();
      const lengthBytes = files.get(path) as number;
      async function* stream(): AsyncGenerator<Uint8Array> {
        for (let at = 0; at < lengthBytes; at += 1_000_000) {
          call();
          yield new Uint8Array(Math.min(1_000_000, lengthBytes - at));
        }
      }
      return { lengthBytes, stream, read: async () => call() } as unknown as DfsInputStream;
    },
  };
  return { client, clock: { monotonicMs: () => state.nowMs } as Clock, files };
}

test('each benchmark counts the work that it has completed within its duration', async () => {
  const { client, clock, files } = fake();
  const results: BenchmarkResult[] = [];
  for (const { run } of BENCHMARKS) {
    results.push(
      await run({ client, clock, directory: '/b', lastsMs: LASTS_MS, signal: new AbortController().signal }),
    );
  }
  const rates = results.map(({ perSecond }) => Math.round(perSecond));
  // One call takes 1 ms. A small file takes three calls to write and two to read, and a write has 1.05 MB.
  assert.deepEqual([rates[0], rates[1], rates[2], rates[3]], [1000, 1000, 1049, 1000]);
  assert.ok(Math.abs((rates[4] as number) - 333) < 5 && Math.abs((rates[5] as number) - 500) < 5, rates.join(' '));
  assert.equal(files.get('/b/large'), LASTS_MS * 1024 * 1024);
  assert.equal(files.get('/b/small/0'), 10_000);
  assert.equal(results[0]?.p50Ms, 1);
});

test('an interrupted benchmark ends at once', async () => {
  const { client, clock, files } = fake();
  const interrupt = new AbortController();
  interrupt.abort();
  for (const { run } of BENCHMARKS) {
    await run({ client, clock, directory: '/b', lastsMs: LASTS_MS, signal: interrupt.signal });
  }
  assert.deepEqual([...files], [['/b/large', 0]]);
});
