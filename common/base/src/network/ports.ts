import { createServer } from 'node:net';
import type { Random } from '../env/index.js';
import { systemRandom } from '../system/index.js';

/**
 * These ports are below the range that Linux uses for outgoing connections (32768 and up). So no outgoing connection
 * can take a free port before the daemon listens on it.
 */
const LOWEST = 20_000;
const HIGHEST = 32_000;
const ATTEMPTS = 200;

/**
 * Finds free TCP ports. Each port is given out only once, by this process and by all others that search at the same
 * time.
 */
export class PortFinder {
  private readonly random: Random;
  private readonly taken = new Set<number>();

  constructor(random: Random) {
    this.random = random;
  }

  /** Returns `preferred` if it is free on `host`, otherwise any other free port. */
  find(host: string, preferred?: number): Promise<number> {
    return this.search(host, preferred, (port) => this.take(host, port));
  }

  /** Like `find`, for two consecutive free ports. */
  findPair(host: string, preferred?: number): Promise<number> {
    return this.search(host, preferred, async (port) => (await this.take(host, port)) && this.take(host, port + 1));
  }

  private async search(
    host: string,
    preferred: number | undefined,
    take: (port: number) => Promise<boolean>,
  ): Promise<number> {
    if (preferred !== undefined && (await take(preferred))) return preferred;
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const port = LOWEST + this.random.below(HIGHEST - LOWEST);
      if (await take(port)) return port;
    }
    throw new Error(`no free port between ${LOWEST} and ${HIGHEST} on ${host}`);
  }

  private async take(host: string, port: number): Promise<boolean> {
    if (this.taken.has(port) || !(await claim(host, port)) || !(await isFree(host, port))) return false;
    this.taken.add(port);
    return true;
  }
}

/**
 * A port of 127.0.0.1 for a server that listens later, or again after a restart. The next port is free too, for the
 * members of a namenode's group. A port that the kernel has chosen for port 0 does not do for this: as soon as nothing
 * listens on it, any outgoing connection can take it.
 */
export function findFreePort(): Promise<number> {
  return new PortFinder(systemRandom()).findPair('127.0.0.1');
}

/**
 * Reserves a port among concurrent searches. Returns false if another running process has reserved it, whose daemon may
 * be about to listen. The lock is an abstract socket (Linux only): it has no file, belongs to the same network
 * namespace as the port, and disappears with this process.
 */
function claim(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code !== 'EADDRINUSE'));
    server.listen(`\0rfs-port-${host}:${port}`, () => resolve(true)).unref();
  });
}

function isFree(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, host, () => server.close(() => resolve(true)));
  });
}
