import { closeSync, ftruncateSync, readdirSync, statSync } from 'node:fs';
import { getSystemErrorName } from 'node:util';
import { loadKoffi } from './koffi.js';

// The constants of Linux on x86-64 and arm64.
const AF_UNIX = 1;
const SOCK_STREAM_CLOEXEC = 1 | 0x80000;
const SOL_SOCKET = 1;
const SCM_RIGHTS = 1;
const SO_PEERCRED = 17;
const MSG_DONTWAIT_NOSIGNAL = 0x40 | 0x4000;
const MSG_DONTWAIT_CMSG_CLOEXEC = 0x40 | 0x40000000;
const MFD_CLOEXEC_ALLOW_SEALING = 1 | 2;
const F_SETFD = 2;
const FD_CLOEXEC = 1;
const F_ADD_SEALS = 1033;
const F_SEAL_SEAL_SHRINK_GROW = 1 | 2 | 4;
const PROT_READ_WRITE = 1 | 2;
const MAP_SHARED = 1;
/** `struct cmsghdr` in 32-bit words: the length in two, the level, the type. */
const CMSG_HEADER_WORDS = 4;

function bind() {
  const koffi = loadKoffi();
  const libc = koffi.load(null);
  const iovec = koffi.struct({ base: 'void *', length: 'size_t' });
  const msghdr = koffi.struct({
    name: 'void *',
    nameLength: 'uint32_t',
    pieces: koffi.pointer(iovec),
    pieceCount: 'size_t',
    control: 'void *',
    controlLength: 'size_t',
    flags: 'int',
  });
  return {
    koffi,
    sendmsg: libc.func('sendmsg', 'intptr_t', ['int', koffi.pointer(msghdr), 'int']),
    recvmsg: libc.func('recvmsg', 'intptr_t', ['int', koffi.pointer(msghdr), 'int']),
    socketpair: libc.func('int socketpair(int, int, int, void *)'),
    getsockopt: libc.func('int getsockopt(int, int, int, void *, void *)'),
    memfdCreate: libc.func('int memfd_create(const char *, unsigned int)'),
    fcntl: libc.func('int fcntl(int, int, ...)'),
    mmap: libc.func('void *mmap(void *, size_t, int, int, int, int64_t)'),
    munmap: libc.func('int munmap(void *, size_t)'),
  };
}

let bound: ReturnType<typeof bind> | undefined;

function system(): ReturnType<typeof bind> {
  bound ??= bind();
  return bound;
}

function lastError(call: string): Error {
  return new Error(`${call} failed with ${getSystemErrorName(-system().koffi.errno())}`);
}

/** Keeps child processes from inheriting the descriptors of a file that a library has opened. Does nothing outside Linux. */
export function closeOnExec(path: string): void {
  if (process.platform !== 'linux') return;
  const file = statSync(path, { bigint: true });
  for (const descriptor of readdirSync('/proc/self/fd')) {
    // The descriptor of the listing itself is closed by now.
    const open = statSync(`/proc/self/fd/${descriptor}`, { bigint: true, throwIfNoEntry: false });
    if (open?.ino !== file.ino || open.dev !== file.dev) continue;
    if (system().fcntl(Number(descriptor), F_SETFD, 'int', FD_CLOEXEC) === 0) continue;
    // Another thread may have closed its own descriptor of the file in the meantime.
    if (getSystemErrorName(-system().koffi.errno()) !== 'EBADF') throw lastError('fcntl');
  }
}

/**
 * Sends one byte through a UNIX domain socket, and with it copies of open descriptors (SCM_RIGHTS). Never waits. Throws
 * when the socket is full or closed. Linux only.
 */
export function sendDescriptors(socket: number, byte: number, descriptors: readonly number[]): void {
  const control = Int32Array.from([
    (CMSG_HEADER_WORDS + descriptors.length) * 4,
    0,
    SOL_SOCKET,
    SCM_RIGHTS,
    ...descriptors,
  ]);
  if (system().sendmsg(socket, messageOf(byte, control), MSG_DONTWAIT_NOSIGNAL) !== 1) throw lastError('sendmsg');
}

/** Takes a descriptor that was sent with one byte. Never waits. Throws when there is none. Linux only. */
export function receiveDescriptor(socket: number): number {
  const control = new Int32Array(CMSG_HEADER_WORDS + 1);
  if (system().recvmsg(socket, messageOf(0, control), MSG_DONTWAIT_CMSG_CLOEXEC) !== 1) throw lastError('recvmsg');
  const [, , level, type, descriptor] = control;
  if (level !== SOL_SOCKET || type !== SCM_RIGHTS) throw new Error('a message came without a descriptor');
  return descriptor!;
}

/** `struct msghdr` */
function messageOf(byte: number, control: Int32Array): object {
  const pieces = { base: Uint8Array.of(byte), length: 1 };
  return { name: null, nameLength: 0, pieces, pieceCount: 1, control, controlLength: control.byteLength, flags: 0 };
}

/** The descriptors of two connected UNIX domain sockets. Linux only. */
export function socketPair(): [number, number] {
  const pair = new Int32Array(2);
  if (system().socketpair(AF_UNIX, SOCK_STREAM_CLOEXEC, 0, pair) !== 0) throw lastError('socketpair');
  return [pair[0]!, pair[1]!];
}

/** The user id of the process that has connected to a UNIX domain socket, as the kernel knows it. Linux only. */
export function peerUserId(socket: number): number {
  const pidUidGid = new Uint32Array(3);
  const length = Uint32Array.of(pidUidGid.byteLength);
  if (system().getsockopt(socket, SOL_SOCKET, SO_PEERCRED, pidUidGid, length) !== 0) throw lastError('getsockopt');
  return pidUidGid[1]!;
}

/** Memory that another process can map too. */
export interface SharedMemory {
  /** `bytes` and `descriptor` must not be used after `unmap`. */
  readonly bytes: Uint8Array;
  readonly descriptor: number;
  unmap(): void;
}

/**
 * Creates memory that is filled with zeros. Its size is sealed, so the other process cannot crash this one by shrinking
 * it (SIGBUS). Linux only.
 * @param name is shown in /proc/PID/maps
 */
export function createSharedMemory(name: string, length: number): SharedMemory {
  const { koffi, memfdCreate, fcntl, mmap, munmap } = system();
  const descriptor = memfdCreate(name, MFD_CLOEXEC_ALLOW_SEALING) as number;
  if (descriptor < 0) throw lastError('memfd_create');
  try {
    ftruncateSync(descriptor, length);
    if (fcntl(descriptor, F_ADD_SEALS, 'int', F_SEAL_SEAL_SHRINK_GROW) !== 0) throw lastError('fcntl');

    const address: unknown = mmap(null, length, PROT_READ_WRITE, MAP_SHARED, descriptor, 0);
    if (BigInt.asIntN(64, koffi.address(address)) === -1n) throw lastError('mmap');
    const unmap = (): void => {
      munmap(address, length);
      closeSync(descriptor);
    };
    return { bytes: new Uint8Array(koffi.view(address, length)), descriptor, unmap };
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}
