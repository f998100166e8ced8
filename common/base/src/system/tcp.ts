import { loadKoffi } from './koffi.js';

/** What the kernel knows about the other end of a TCP connection. */
export interface TcpPeerInfo {
  /** The time since data or an acknowledgement last arrived. */
  readonly silentMs: number;
  /** The number of consecutive retransmissions and probes without a response. */
  readonly unanswered: number;
}

/** The socket calls and TCP options that Node.js does not expose (tcp(7)). */
export interface TcpSystemCalls {
  /** The descriptor of a waiting connection of a non-blocking listening socket. -1 if there is none, or on an error. */
  accept(listening: number): number;
  close(descriptor: number): void;
  /** Undefined if the descriptor is not an open TCP socket. */
  stateOf(descriptor: number): TcpPeerInfo | undefined;
  /** Sets the number of keep-alive probes, and the longest retransmission timeout. Linux before 6.15 ignores the latter. */
  tune(descriptor: number, keepAliveProbes: number, maxBackoffMs: number): void;
}

const SOCK_NONBLOCK_CLOEXEC = 0x800 | 0x80000;
const IPPROTO_TCP = 6;
const TCP_KEEPCNT = 6;
const TCP_INFO = 11;
const TCP_RTO_MAX_MS = 44;
/** Offsets in `struct tcp_info`. The first two fields have 8 bits, and the others 32. */
const RETRANSMITS = 2;
const PROBES = 3;
const LAST_DATA_RECEIVED = 52;
const LAST_ACK_RECEIVED = 56;
const INFO_BYTES = 60;

function bind(): TcpSystemCalls {
  const libc = loadKoffi().load(null);
  const getsockopt = libc.func('int getsockopt(int, int, int, void *, void *)');
  const setsockopt = libc.func('int setsockopt(int, int, int, const void *, uint32_t)');
  const accept4 = libc.func('int accept4(int, void *, void *, int)');
  const bytes = new Uint8Array(INFO_BYTES);
  const words = new Uint32Array(bytes.buffer);
  return {
    accept: (listening) => accept4(listening, null, null, SOCK_NONBLOCK_CLOEXEC),
    close: libc.func('int close(int)'),
    stateOf(descriptor) {
      if (getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, bytes, Uint32Array.of(INFO_BYTES)) !== 0) return undefined;
      const silentMs = Math.min(words[LAST_DATA_RECEIVED / 4]!, words[LAST_ACK_RECEIVED / 4]!);
      return { silentMs, unanswered: bytes[RETRANSMITS]! + bytes[PROBES]! };
    },
    tune(descriptor, keepAliveProbes, maxBackoffMs) {
      setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPCNT, Int32Array.of(keepAliveProbes), 4);
      setsockopt(descriptor, IPPROTO_TCP, TCP_RTO_MAX_MS, Int32Array.of(maxBackoffMs), 4);
    },
  };
}

function bindIfSupported(): TcpSystemCalls | undefined {
  if (process.platform !== 'linux' || 'bun' in process.versions || 'deno' in process.versions) return undefined;
  try {
    return bind();
  } catch {
    // koffi is an optional dependency of the published client.
    return undefined;
  }
}

let loaded: { readonly tcp: TcpSystemCalls | undefined } | undefined;

/** Undefined except in Node.js on Linux with the native module koffi. */
export function loadTcpSystemCalls(): TcpSystemCalls | undefined {
  loaded ??= { tcp: bindIfSupported() };
  return loaded.tcp;
}
