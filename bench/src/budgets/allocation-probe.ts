// Preloaded into the namenode by namenode.ci.test.ts. It records sampling heap profiles of the main thread.
import { subscribe } from 'node:diagnostics_channel';
import process from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import { serveProbe } from '../profile/index.js';

const SAMPLING = {
  samplingInterval: 1024,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
};

if (isMainThread) {
  // Optimized code allocates less, and when it is ready depends on the load of the machine. Before the start, these flags
  // would invalidate the compiled code that bin/rfs.js keeps. Its subscriber runs after this one, hence the microtask.
  subscribe('rfs.started', () => queueMicrotask(() => setFlagsFromString('--no-turbofan --no-maglev')));
  serveProbe(
    process.env.RFS_PROBE_SOCKET!,
    (session) => session.post('HeapProfiler.startSampling', SAMPLING),
    async (session) => (await session.post('HeapProfiler.stopSampling')).profile.head,
  );
}
