// Preloaded into the namenode by namenode.ci.test.ts. It records sampling heap profiles of the main thread.
import { subscribe } from 'node:diagnostics_channel';
import process from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import { serveProbe } from '../profile/index.js';

const SAMPLING = {
  // A prime, so that the samples do not fall on the same objects in each call.
  samplingInterval: 509,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
};
/**
 * Optimized code allocates less, and when it is ready depends on the load of the machine. Random intervals between the samples
 * would vary a small count by 5 %.
 */
const V8_FLAGS = '--no-turbofan --no-maglev --sampling-heap-profiler-suppress-randomness';

if (isMainThread) {
  // Before the start, the flags would invalidate the compiled code that bin/rfs.js keeps. Its subscriber runs after this one,
  // hence the microtask.
  subscribe('rfs.started', () => queueMicrotask(() => setFlagsFromString(V8_FLAGS)));
  serveProbe(
    process.env.RFS_PROBE_SOCKET!,
    (session) => session.post('HeapProfiler.startSampling', SAMPLING),
    async (session) => (await session.post('HeapProfiler.stopSampling')).profile.head,
  );
}
