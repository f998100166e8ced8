import { constants, fchmodSync, fstatSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';
import { refusalError } from '@rfs/protocol/exceptions';

/**
 * The bytes of standard input. It is opened only when it is read, because other processes may read from the same pipe.
 */
export class StandardInput implements AsyncIterable<Uint8Array> {
  private stream: Readable | undefined;

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    // Node.js presents a directory as an empty stream, which could replace a file.
    if (fstatSync(0).isDirectory()) throw refusalError('IOException', 'Standard input is a directory');
    this.stream ??= reopen(0, constants.O_RDONLY) ?? process.stdin;
    return this.stream[Symbol.asyncIterator]();
  }

  /** Stops reading, so that the process can exit. */
  close(): void {
    this.stream?.destroy();
  }
}

/**
 * Replaces `process.stdout` and `process.stderr` by streams that do not affect other processes with the same pipes.
 * Must be called before any library is loaded that uses them.
 */
export function replaceStdoutAndStderr(): void {
  takeOutput('stdout', 1);
  takeOutput('stderr', 2);
}

function takeOutput(name: 'stdout' | 'stderr', descriptor: number): void {
  const given = Object.getOwnPropertyDescriptor(process, name)?.get;
  let stream: Writable | undefined;
  const get = (): Writable => {
    stream ??= reopen(descriptor, constants.O_WRONLY) ?? (given?.call(process) as Writable);
    return stream;
  };
  Object.defineProperty(process, name, { configurable: true, enumerable: true, get });
}

/** Whether a write has failed because the reader has disconnected. */
export function isBrokenPipe(error: Error): boolean {
  return (error as NodeJS.ErrnoException).code === 'EPIPE';
}

/**
 * Opens a pipe again to get a separate file description. Node.js makes pipes non-blocking, and this affects all
 * processes that share the description: they would fail with "Resource temporarily unavailable". Returns undefined if
 * it is not a pipe, or if the system cannot open it again.
 */
function reopen(descriptor: number, access: number): Socket | undefined {
  try {
    if (!fstatSync(descriptor).isFIFO()) return undefined;
    const fd = openSync(`/proc/self/fd/${descriptor}`, access | constants.O_NONBLOCK);
    return new Socket({ fd, readable: access === constants.O_RDONLY, writable: access === constants.O_WRONLY });
  } catch {
    return undefined;
  }
}

/** If standard output is a file, restricts it to its owner. The shell has created it with the default permissions. */
export function restrictStdoutFileToOwner(): void {
  if (fstatSync(1).isFile()) fchmodSync(1, 0o600);
}
