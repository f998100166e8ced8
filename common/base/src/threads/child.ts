import { fork } from 'node:child_process';
import { parentPort, Worker, type WorkerOptions } from 'node:worker_threads';
import { ThreadChannel } from './channel.js';

/** A thread or a child process whose program calls `serveParent`. */
export interface ChildThreadOrProcess<Remote> {
  /** Calls that are pending when the child exits are rejected with ChannelClosed. */
  readonly channel: ThreadChannel<Remote>;
  /** Resolves with the cause when the child has exited or could not be started. */
  readonly exited: Promise<string>;
  /** Closes the child's end of the channel, so that it exits when it has released its resources. */
  close(): void;
  /** A thread that may be inside LMDB's native code must not be killed, because that aborts the process. */
  kill(): void;
}

interface Closable {
  'child.close'(): void;
}

/** Starts a thread. `handlers` serves its calls. */
export function startThread<Remote>(
  program: URL,
  handlers: object = {},
  options: WorkerOptions = {},
): ChildThreadOrProcess<Remote> {
  const worker = new Worker(program, options);
  const exited = new Promise<string>((resolve) => {
    worker.on('error', ({ message }) => resolve(message));
    worker.on('exit', () => resolve('the thread has exited'));
  });
  return childOf(new ThreadChannel<Remote>(worker), handlers, exited, () => void worker.terminate());
}

/**
 * Starts a child process that shares the standard output of this one, and exits with it. `handlers` serves its calls.
 */
export function startProcess<Remote>(
  program: URL,
  handlers: object,
): ChildThreadOrProcess<Remote> & { readonly pid: number | undefined } {
  const child = fork(program, {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    execArgv: [],
    serialization: 'advanced',
  });
  const exited = new Promise<string>((resolve) => {
    child.on('error', ({ message }) => resolve(message));
    child.on('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
  });
  const channel = new ThreadChannel<Remote>({
    postMessage: (message) => child.connected && child.send(message),
    on: (event, listener) => child.on(event, listener),
  });
  return { ...childOf(channel, handlers, exited, () => child.kill('SIGKILL')), pid: child.pid };
}

function childOf<Remote>(
  channel: ThreadChannel<Remote>,
  handlers: object,
  exited: Promise<string>,
  kill: () => void,
): ChildThreadOrProcess<Remote> {
  channel.serve(handlers);
  void exited.then((cause) => channel.close(cause));
  return {
    channel,
    exited,
    kill,
    close: () => (channel as ThreadChannel<unknown> as ThreadChannel<Closable>).notify('child.close'),
  };
}

/**
 * Serves the thread or the process that has started this program. Returns the channel for calls in the other direction.
 */
export function serveParent<Parent>(handlers: object): ThreadChannel<Parent> {
  if (parentPort === null) {
    // Ctrl-C in a terminal reaches this process too, but the parent decides when it exits.
    process.on('SIGINT', () => undefined);
    process.on('disconnect', () => process.exit(0));
  }
  const channel = new ThreadChannel<Parent>(
    parentPort ?? {
      postMessage: (message) => process.connected && process.send?.(message),
      on: (event, listener) => process.on(event, listener as NodeJS.MessageListener),
    },
  );
  channel.serve(handlers, {
    'child.close': () => (parentPort ? parentPort.close() : void (process.connected && process.disconnect?.())),
  } satisfies Closable);
  return channel;
}
