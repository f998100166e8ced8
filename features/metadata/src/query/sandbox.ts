import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { refusalError } from '@rfs/protocol/exceptions';
import type { QueryProcessInput, QueryProcessOutput } from './messages.js';

const PROGRAM = fileURLToPath(new URL('./query-process.js', import.meta.url));
/** The size limit of a query result, because the namenode parses it synchronously. */
const MAX_RESULT_BYTES = 2 * 1024 ** 2;

/**
 * The kernel enforces these limits, whatever DuckDB does: memory in KiB, CPU time in seconds, no core dump, and no byte
 * written to a file. If the machine runs out of memory, Linux ends this process before the namenode. It has the
 * low priority of an export.
 */
const LIMITED = `[ ! -w /proc/self/oom_score_adj ] || echo 1000 > /proc/self/oom_score_adj
ulimit -d "$1" && ulimit -t "$2" && ulimit -c 0 && ulimit -f 0 && shift 2 && exec nice -n 5 "$@"`;

/**
 * Runs a task in a process of its own, which has no environment. Settles when the process has ended.
 * @param descriptors of the task's tables
 * @throws FailureError if the SQL is wrong or reaches a limit; the reason of `signal`
 */
export async function runQueryInSandbox<Found extends QueryProcessOutput>(
  task: QueryProcessInput,
  descriptors: readonly number[],
  signal: AbortSignal,
): Promise<Found> {
  signal.throwIfAborted();
  const limits = [task.memoryBytes / 1024, task.timeoutMs / 1000 + 1].map((limit) => String(Math.ceil(limit)));
  // Without a JIT compiler, V8 reserves no writable memory for code, which would count against the limit.
  const child = spawn('/bin/sh', ['-c', LIMITED, 'rfs-query', ...limits, process.execPath, '--jitless', PROGRAM], {
    stdio: ['pipe', 'pipe', 'ignore', ...descriptors],
    env: {},
    cwd: '/',
  });
  await once(child, 'spawn');
  const kill = (): boolean => child.kill('SIGKILL');
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  // A process that ends before it has read its task is reported by its exit code.
  child.stdin?.on('error', () => undefined).end(JSON.stringify(task));
  const [text, [code, killedBy]] = await Promise.all([
    readResult(child.stdout as Readable, kill),
    once(child, 'close'),
  ]);
  signal.removeEventListener('abort', kill);
  signal.throwIfAborted();
  if (text === undefined) throwQueryRefusal('The result is larger than 2 MiB. Select fewer rows or columns');
  if (code !== 0) {
    const cause = `It may need more than its ${Math.floor(task.memoryBytes / 1024 ** 2)} MiB of memory (rfs.query.memory)`;
    throwQueryRefusal(`The query process exited with ${killedBy ?? `code ${code}`}. ${cause}; try "rfs meta query"`);
  }
  const outcome = JSON.parse(text) as QueryProcessOutput;
  if ('error' in outcome) throwQueryRefusal(outcome.error);
  return outcome as Found;
}

/** Reads the output of the query process. Undefined if it exceeds `MAX_RESULT_BYTES`. */
async function readResult(output: Readable, kill: () => void): Promise<string | undefined> {
  let text = '';
  let length = 0;
  for await (const chunk of output.setEncoding('utf8') as AsyncIterable<string>) {
    length += Buffer.byteLength(chunk);
    if (length > MAX_RESULT_BYTES) {
      kill();
      return undefined;
    }
    text += chunk;
  }
  return text;
}

/** Throws the refusal of a query that is invalid or exceeds a limit. */
export function throwQueryRefusal(message: string): never {
  throw refusalError('IllegalArgumentException', message);
}
