import type { Timer } from '@rfs/base/env';

/** After receiving this much data, a connection yields to the other connections. */
export const SLICE_BYTES = 1024 * 1024;

/** The events of a socket for its user. `closed` is called once, as the last one. */
export interface SocketHandler {
  /** The memory for the next received bytes. It is requested again after each arrival, and must not be empty. */
  room(): Uint8Array;
  /** Called when `count` bytes have arrived in the memory from `room`. */
  filled(count: number): void;
  /**
   * Bytes have arrived that do not change until they are acknowledged. Return false if they must be copied into the
   * memory from `room`.
   */
  adopt(bytes: Uint8Array): boolean;
  /** Called when the other side has half-closed the connection. */
  ended(): void;
  closed(error: Error | null): void;
}

/** A timer that can be restarted cheaply. */
export interface RestartableTimer extends Timer {
  renew(): void;
}

/** One TCP connection that receives into memory of its user. */
export interface TransferSocket {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  /** True when the other end is in this process, so that no data can be damaged on its way. */
  readonly inProcess: boolean;
  /** The number of bytes that were written but not accepted by the kernel yet. */
  readonly waitingBytes: number;
  /**
   * Sends `bytes`, which must not change until `done` is called. It is called once, with an error when they could not
   * be sent. Returns true when the kernel has accepted everything already. Then the bytes may change at once.
   */
  write(bytes: Uint8Array, done?: (error: Error | null) => void): boolean;
  /**
   * Sends `head` and then `length` bytes of an open file, as far as the kernel accepts them at once. Returns how many bytes
   * of both it has accepted. The file is not copied, so the other side may see later changes of it.
   */
  sendFile?(head: Uint8Array, descriptor: number, position: number, length: number): number;
  /** Data that is written between hold and flush is sent with one system call. */
  hold(): void;
  flush(): void;
  /** From now on, received data waits in the kernel until there are this many bytes, or the connection ends. */
  wakeAfter?(bytes: number): void;
  /** Stops receiving. The socket keeps the memory that it requested last. */
  pause(): void;
  resume(): void;
  /** Sends the written data, then tells the other side that no more follows. The other side may still send data. */
  end(): void;
  /** Sends the written data, held or not, then closes. */
  finish(): void;
  destroy(): void;
}

/** The network for the data transfer protocol. */
export interface TransferNetwork {
  /** Resolves at the end of the event-loop iteration, after all data received so far was handled. */
  endOfIteration(): Promise<void>;
  /** Calls `action` after a few milliseconds of real time, even if the clock is virtual. */
  deadline(delayMs: number, action: () => void): RestartableTimer;

  /** Opens a connection. Rejects when this takes longer than `timeoutMs`, or the socket is destroyed first. */
  connect(
    host: string,
    port: number,
    timeoutMs: number,
    use: (socket: TransferSocket) => SocketHandler,
  ): Promise<TransferSocket>;
}
