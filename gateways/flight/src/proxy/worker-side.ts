import { rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { lowerThreadPriority } from '@rfs/base/system';
import { OUT_OF_MEMORY_SIGNAL, WORKER_CONNECTION_FD, type WorkerStartMessage } from './worker-process.js';

/**
 * The source of a watchdog that kills the worker process when it exceeds its memory limit or the proxy has died. The
 * watchdog is a thread, because a decoder may never return to the event loop. No option of Node.js limits buffers,
 * WebAssembly and native libraries together.
 */
const WATCHDOG = `
const { maxBytes, signal } = require('node:worker_threads').workerData;
const parent = process.ppid;
setInterval(() => {
  if (process.memoryUsage.rss() > maxBytes) process.kill(process.pid, signal);
}, 25);
setInterval(() => {
  if (process.ppid !== parent) setTimeout(() => process.kill(process.pid, 'SIGKILL'), 5000);
}, 1000);`;

/** Puts this process under the limits of a worker. Returns the connection on which the proxy sends requests. */
export function initWorkerProcess({ maxMemoryBytes, scratchDirectory }: WorkerStartMessage): Socket {
  const workerData = { maxBytes: maxMemoryBytes, signal: OUT_OF_MEMORY_SIGNAL };
  new Worker(WATCHDOG, { eval: true, workerData }).unref();
  lowerThreadPriority();
  // The proxy also removes the scratch directory, but the proxy may have been killed.
  process.on('exit', () => rmSync(scratchDirectory, { recursive: true, force: true }));
  return new Socket({ fd: WORKER_CONNECTION_FD });
}
