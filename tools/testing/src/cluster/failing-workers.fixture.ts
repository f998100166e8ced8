/**
 * Is loaded into each thread of a daemon. The first worker that sees the file FAULT_FILE takes it, and then dies or hangs,
 * as the file says. `%p` in the name stands for the id of the process.
 */
import { existsSync, readFileSync, renameSync } from 'node:fs';
import process from 'node:process';
import { isMainThread } from 'node:worker_threads';

const path = (process.env.FAULT_FILE as string).replace('%p', String(process.pid));

function failOnRequest(): void {
  if (!existsSync(path)) return;
  try {
    renameSync(path, `${path}.taken`);
  } catch {
    // Another worker was faster.
    return;
  }
  const fault = readFileSync(`${path}.taken`, 'utf8');
  if (fault === 'hangs') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  throw new Error('a planted bug');
}

if (!isMainThread) setInterval(failOnRequest, 20);
