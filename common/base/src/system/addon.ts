import { createRequire } from 'node:module';

/** The functions of common/base/native/crc32c.c. The last chunk may be shorter. A checksum has four bytes, big-endian. */
interface ChecksumFunctions {
  /** The index of the first chunk that does not match its CRC32C, or -1. */
  findBadChunk(data: Uint8Array, bytesPerChecksum: number, checksums: Uint8Array): number;
  /** Writes the CRC32C of each chunk into `checksums`. */
  computeChunks(data: Uint8Array, bytesPerChecksum: number, checksums: Uint8Array): void;
}

/** The functions of common/base/native/files.c. `SystemCalls` in the datanode describes them. */
interface FileFunctions {
  readCached(file: number, into: Uint8Array, position: number): number;
  runSteps(
    steps: readonly (readonly unknown[])[],
    done: (completed: number, errno: number, ...opened: number[]) => void,
  ): void;
}

/** The functions of common/base/native/sockets.c. Each returns a negative error number when its system call fails. */
interface SocketFunctions {
  /** Sends as many bytes as the socket accepts without blocking, and returns their number. */
  send(socket: number, bytes: Uint8Array): number;
  /** Like `send`, with `head` followed by `length` bytes of a file, whose pages are not copied. The result counts both. */
  sendFile(socket: number, head: Uint8Array, file: number, position: number, length: number): number;
  /** Makes the socket readable only when this many bytes have arrived (SO_RCVLOWAT). */
  wakeAfter(socket: number, bytes: number): number;
}

/** The native addon. Its functions throw a TypeError or a RangeError for an invalid argument. */
type Addon = ChecksumFunctions & FileFunctions & SocketFunctions;

/** The relative path to the project's root directory. It is the same from the bundle of `rfs`. */
const PROJECT = '../../../../';

function load(): { readonly addon?: Addon; readonly absence?: string } {
  const platform = `${process.platform}-${process.arch}`;
  if (platform !== 'linux-x64' && platform !== 'linux-arm64') return { absence: `there is none for ${platform}` };
  const path = `common/base/native/rfs-${platform}.node`;
  try {
    return { addon: createRequire(import.meta.url)(PROJECT + path) as Addon };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { absence: code === 'MODULE_NOT_FOUND' ? `${path} has not been compiled` : message };
  }
}

const loaded = load();

/** The whole native addon, or undefined if it cannot be loaded. Each user has a portable implementation for that case. */
export const addon: Addon | undefined = loaded.addon;

/** Why {@link addon} is undefined, as a clause for a message. Undefined if the addon is loaded. */
export const addonUnavailableReason: string | undefined = loaded.absence;
