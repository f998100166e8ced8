// Preloaded into every thread of the daemons by replica.ci.test.ts. It writes each event between threads to /dev/null, as
// "KIND:NAME", so that the event appears in the output of strace.
import { createHook, executionAsyncResource } from 'node:async_hooks';
import { openSync, writeSync } from 'node:fs';
import { isMainThread, MessagePort } from 'node:worker_threads';

const HOUR_MS = 3_600_000;
const sink = openSync('/dev/null', 'w');
/** Timers, and all that they have caused. How often that runs depends on the speed of the machine. */
const periodic = new WeakSet<object>();
const isPeriodic = (): boolean => periodic.has(executionAsyncResource());

createHook({
  init(_id, type, _trigger, resource: object) {
    if (type === 'Timeout' || isPeriodic()) periodic.add(resource);
    else if (/^(runSteps|FSREQ|GETADDRINFO)/.test(type)) writeSync(sink, `job:${type}`);
  },
}).enable();

// On timers, a worker reports its open connections to the main thread and enables their keep-alive. On a busy machine,
// that would affect most blocks. So a worker's timeouts of a second or more are postponed beyond the end of the test.
if (!isMainThread) {
  globalThis.setTimeout = new Proxy(setTimeout, {
    apply: (target, _, [action, delayMs, ...args]) => target(action, delayMs >= 1000 ? HOUR_MS : delayMs, ...args),
  });
}

const { postMessage } = MessagePort.prototype;
MessagePort.prototype.postMessage = function (...args) {
  // A ThreadChannel posts an array of requests and replies. The second field of a request is its method.
  const batch: unknown[][] = Array.isArray(args[0]) ? args[0] : [[]];
  const names = batch.map(([, method]) => (typeof method === 'string' ? method : 'reply'));
  for (const name of names) writeSync(sink, `message:${name}`);
  if (!isPeriodic()) writeSync(sink, `wake-up:${names.at(-1)}`);
  Reflect.apply(postMessage, this, args);
};
