import { createRequire } from 'node:module';

/** The functions of common/base/native/crc32c.c. The last chunk may be shorter. A checksum has four bytes, big-endian. */
interface ChecksumFunctions {
  /** The index of the first chunk that does not match its CRC32C, or -1. */
  findBadChunk(data: Uint8Array, bytesPerChecksum: number, checksums: Uint8Array): number;
  /** Writes the CRC32C of each chunk into `checksums`. */
  computeChunks(data: Uint8Array, bytesPerChecksum: number, checksums: Uint8Array): void;
}

/** The functions of common/base/native/files.c. `SystemCalls` and `CachedOpenCalls` in the datanode describe them. */
interface FileFunctions {
  readCached(file: number, into: Uint8Array, position: number): number;
  openCached(path: string): number;
  seekEnd(file: number): number;
  runSteps(
    steps: readonly (readonly unknown[])[],
    done: (completed: number, errno: number, ...opened: number[]) => void,
  ): void;
}

/** The functions of common/base/native/sockets.c. Each returns a negative error number when its system call fails. */
export interface SocketFunctions {
  /** The descriptor of a waiting connection. It does not block, and belongs to this thread (see `descriptorOwner`). */
  accept(listening: number): number;
  /** Begins to connect to an IP address without a zone. Returns a descriptor like that of `accept`. */
  connect(host: string, port: number): number;
  /** Closes a descriptor of `accept` or `connect`. Nothing else may close it. */
  closeSocket(socket: number): number;
  /** Half-closes the connection (SHUT_WR). */
  endSending(socket: number): number;
  addressOf(socket: number, isRemote: 0 | 1): readonly [host: string, port: number] | number;
  /** Receives without blocking, and returns the number of bytes. 0 means the end of the stream. */
  receive(socket: number, into: Uint8Array): number;
  /** Sends as many bytes as the socket accepts without blocking, and returns their number. */
  send(socket: number, bytes: Uint8Array): number;
  /** Like `send`, with at most 1,024 pieces. */
  sendPieces(socket: number, pieces: readonly Uint8Array[]): number;
  /** Like `send`, with `head` followed by `length` bytes of a file, whose pages are not copied. The result counts both. */
  sendFile(socket: number, head: Uint8Array, file: number, position: number, length: number): number;
  getOption(socket: number, level: number, name: number, into: Uint8Array): number;
  setOption(socket: number, level: number, name: number, value: number): number;
}

/** The exports of common/base/native/descriptors.c. */
interface DescriptorFunctions {
  /** Identifies this thread as the owner of the descriptors that the addon opens for it. They are closed when it exits. */
  readonly descriptorOwner: number;
  /** Ends the connections of another thread in both directions. Their descriptors stay open. */
  shutDownSocketsOf(owner: number): void;
}

/** The functions of common/base/native/poller.c. A result is 0, or a negative error number. */
export interface PollerFunctions {
  /**
   * Creates the epoll instance of this thread.
   * @param onEvent is called for each ready descriptor, and again while it returns true. Microtasks run after each call
   */
  startPoller(onEvent: (id: number, events: number) => boolean): number;
  /** epoll_ctl. `onEvent` gets the `id`. */
  controlPoller(operation: number, descriptor: number, events: number, id: number): number;
  /** Sets whether the poller keeps the event loop running. */
  refPoller(isReferenced: 0 | 1): void;
}

/**
 * The native addon. Its functions throw a TypeError or a RangeError for an invalid argument. The poller is
 * missing in a runtime without libuv.
 */
type Addon = ChecksumFunctions & DescriptorFunctions & FileFunctions & SocketFunctions & Partial<PollerFunctions>;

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
