// Preloaded into the daemons by `CpuProfiler`. It records CPU profiles of the main thread.
import { join } from 'node:path';
import process from 'node:process';
import { isMainThread } from 'node:worker_threads';
import { serveProbe } from './probe.js';

if (isMainThread) {
  serveProbe(
    join(process.env.RFS_PROBE_DIRECTORY!, String(process.pid)),
    async (session) => {
      await session.post('Profiler.enable');
      await session.post('Profiler.start');
    },
    async (session) => (await session.post('Profiler.stop')).profile,
  );
}
