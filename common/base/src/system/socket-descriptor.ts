import { closeSync, fstatSync } from 'node:fs';
import { loadKoffi } from './koffi.js';

const F_DUPFD_CLOEXEC = process.platform === 'darwin' ? 67 : 1030;
/** Node.js treats the descriptors of the standard streams in a special way. */
const FIRST_DESCRIPTOR = 3;
const SHUT_RDWR = 2;

function bind() {
  const libc = loadKoffi().load(null);
  const fcntl = libc.func('int fcntl(int, int, ...)');
  return {
    duplicate: (descriptor: number): number => fcntl(descriptor, F_DUPFD_CLOEXEC, 'int', FIRST_DESCRIPTOR),
    shutdown: libc.func('int shutdown(int, int)'),
  };
}

let bound: ReturnType<typeof bind> | undefined;

function system(): ReturnType<typeof bind> {
  bound ??= bind();
  return bound;
}

/** The inode of a socket. It is 0 for anything else, for a closed descriptor, and on systems whose sockets have none. */
function inodeOf(descriptor: number): number {
  try {
    const stats = fstatSync(descriptor);
    return stats.isSocket() ? stats.ino : 0;
  } catch {
    return 0;
  }
}

/**
 * The descriptor of a socket that another thread may close at any time. Its number may then be reused, so the inode
 * tells whether it is still the same socket.
 */
export class SocketDescriptor {
  readonly number: number;
  private readonly inode: number;

  private constructor(number: number) {
    this.number = number;
    this.inode = inodeOf(number);
  }

  /** A second descriptor for an open socket. Undefined when the process has none left. */
  static duplicate(socket: number): SocketDescriptor | undefined {
    const number = system().duplicate(socket);
    return number < 0 ? undefined : new SocketDescriptor(number);
  }

  /** Ends the connection in both directions. The descriptor stays open. */
  shutDownIfOpen(): void {
    if (!this.isAt(this.number)) return;
    // Nobody can close a duplicate between the check and the call.
    const own = system().duplicate(this.number);
    if (own < 0) return;
    if (this.isAt(own)) system().shutdown(own, SHUT_RDWR);
    closeSync(own);
  }

  /** Closes the descriptor if it still refers to the socket. The other thread must have exited. */
  closeIfOpen(): void {
    if (this.isAt(this.number)) closeSync(this.number);
  }

  private isAt(descriptor: number): boolean {
    return this.inode !== 0 && inodeOf(descriptor) === this.inode;
  }
}
