// Preloaded into the namenode by namenode.ci.test.ts. Each connection to RFS_PROBE_SOCKET starts a sampling heap profile
// of the main thread, and gets one byte. When the other side ends the connection, it gets the profile's root as JSON.
import { subscribe } from 'node:diagnostics_channel';
import { Session } from 'node:inspector/promises';
import { createServer } from 'node:net';
import process from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

const SAMPLING = {
  samplingInterval: 1024,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
};

if (isMainThread) {
  // Optimized code allocates less, and when it is ready depends on the load of the machine. Before the start, these flags
  // would invalidate the compiled code that bin/rfs.js keeps. Its subscriber runs after this one, hence the microtask.
  subscribe('rfs.started', () => queueMicrotask(() => setFlagsFromString('--no-turbofan --no-maglev')));
  const session = new Session();
  session.connect();
  const server = createServer({ allowHalfOpen: true }, async (socket) => {
    await session.post('HeapProfiler.startSampling', SAMPLING);
    socket.resume().write('\n');
    socket.on('end', async () => {
      const { profile } = await session.post('HeapProfiler.stopSampling');
      socket.end(JSON.stringify(profile.head));
    });
  });
  server.listen(process.env.RFS_PROBE_SOCKET).unref();
}
