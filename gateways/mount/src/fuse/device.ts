import { spawn } from 'node:child_process';
import { closeSync, read, writev, writevSync } from 'node:fs';
import { promisify } from 'node:util';
import { StartRefused } from '@rfs/base/failure';
import { receiveDescriptor, socketPair } from '@rfs/base/system';
import { MAX_FUSE_DATA_BYTES } from './replies.js';

/** The connection to the kernel. */
export interface KernelConnection {
  /**
   * The next request; undefined after the unmount. It has an ArrayBuffer of its own, whose rest has room for the data of a
   * read. Calls must not overlap.
   */
  next(): Promise<Buffer | undefined>;
  /** Reuses the memory of a request whose operation has ended. */
  release(request: Buffer): void;
  /** Sends a message that the kernel accepts without blocking. */
  send(pieces: readonly Uint8Array[]): void;
  /** Sends a message from another thread. */
  sendInBackground(pieces: readonly Uint8Array[]): Promise<void>;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The kernel requires a read buffer that fits the largest write and its headers. */
const REQUEST_BYTES = MAX_FUSE_DATA_BYTES + 4096;
/** PERF: new memory for each read or write causes full garbage collections, which take half of the mount's time. */
const MAX_SPARE_BUFFERS = 64;
/** The file system was unmounted, or the connection aborted. */
const ENDED: readonly unknown[] = ['ENODEV', 'ECONNABORTED'];
/** The request was withdrawn, or the kernel no longer has the inode of a notification. */
const WITHDRAWN: readonly unknown[] = ['ENOENT', 'EINTR'];

const readAsync = promisify(read);
const writevAsync = promisify(writev);

/** /dev/fuse, mounted by the setuid program fusermount3, which lets ordinary users mount too. */
export class FuseDevice implements KernelConnection {
  private readonly descriptor: number;
  private readonly directory: string;
  private readonly environment: Environment;
  private readonly spareBuffers: Buffer[] = [];

  private constructor(descriptor: number, directory: string, environment: Environment) {
    this.descriptor = descriptor;
    this.directory = directory;
    this.environment = environment;
  }

  /**
   * Mounts the directory. Programs that access it block until the device is served. Throws StartRefused.
   * @param options those of mount.fuse3(8)
   */
  static async mount(directory: string, options: readonly string[], environment: Environment): Promise<FuseDevice> {
    const [ours, theirs] = socketPair();
    try {
      await fusermount(['-o', options.join(','), '--', directory], { ...environment, _FUSE_COMMFD: '3' }, theirs);
      return new FuseDevice(receiveDescriptor(ours), directory, environment);
    } finally {
      closeSync(ours);
      closeSync(theirs);
    }
  }

  /** Detaches the mount immediately (lazy unmount). The connection ends when the last program has closed its files. */
  unmount(): Promise<void> {
    return fusermount(['-u', '-z', '--', this.directory], this.environment);
  }

  async next(): Promise<Buffer | undefined> {
    const buffer = this.spareBuffers.pop() ?? Buffer.allocUnsafeSlow(REQUEST_BYTES);
    for (;;) {
      try {
        const { bytesRead } = await readAsync(this.descriptor, buffer, 0, REQUEST_BYTES, null);
        return buffer.subarray(0, bytesRead);
      } catch (error) {
        if (ENDED.includes(codeOf(error))) return undefined;
        throwUnlessObsolete(error);
      }
    }
  }

  release(request: Buffer): void {
    if (this.spareBuffers.length < MAX_SPARE_BUFFERS) this.spareBuffers.push(Buffer.from(request.buffer));
  }

  send(pieces: readonly Uint8Array[]): void {
    try {
      writevSync(this.descriptor, pieces);
    } catch (error) {
      throwUnlessObsolete(error);
    }
  }

  async sendInBackground(pieces: readonly Uint8Array[]): Promise<void> {
    await writevAsync(this.descriptor, pieces).catch(throwUnlessObsolete);
  }
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}

function throwUnlessObsolete(error: unknown): void {
  if (!WITHDRAWN.includes(codeOf(error)) && !ENDED.includes(codeOf(error))) throw error;
}

/** @param socket becomes descriptor 3 of the program, which sends the device through it */
function fusermount(args: readonly string[], env: Environment, socket?: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn('fusermount3', args, { env, stdio: ['ignore', 'ignore', 'pipe', socket ?? 'ignore'] });
    let stderrText = '';
    child.stderr?.on('data', (piece) => {
      stderrText += piece;
    });
    child.on('error', (error) => reject(new StartRefused(`${error.message}. Install the package fuse3`)));
    child.on('close', (code) =>
      code === 0 ? resolve() : reject(new StartRefused(withRemedy(stderrText.trim(), args))),
    );
  });
}

function withRemedy(stderrText: string, args: readonly string[]): string {
  if (stderrText.includes('not connected'))
    return `${stderrText}. An earlier mount was killed: run fusermount3 -u ${args.at(-1)}`;
  if (!/\/dev\/fuse|device not found/.test(stderrText)) return stderrText;
  return `${stderrText}. This user must be able to open /dev/fuse. A container needs --device /dev/fuse --cap-add SYS_ADMIN`;
}
