import type { SocketFunctions } from '@rfs/base/system';

/** The most pieces that one system call takes (IOV_MAX). */
const MAX_PIECES = 1024;

export type SentCallback = (error: Error | null) => void;

/** The writes of a socket that the kernel has not accepted yet. Their callbacks run in order, after the current call. */
export class SendQueue {
  /** The number of unsent bytes. */
  bytes = 0;
  private readonly pieces: Uint8Array[] = [];
  private readonly callbacks: (SentCallback | undefined)[] = [];

  get isEmpty(): boolean {
    return this.pieces.length === 0;
  }

  push(piece: Uint8Array, done: SentCallback | undefined): void {
    this.pieces.push(piece);
    this.callbacks.push(done);
    this.bytes += piece.length;
  }

  /** Sends as much as the socket accepts. Returns 0, or the negative error number of the system call. */
  sendTo(calls: Pick<SocketFunctions, 'send' | 'sendPieces'>, socket: number): number {
    const { pieces } = this;
    while (pieces.length > 0) {
      const count = Math.min(pieces.length, MAX_PIECES);
      let sent = count === 1 ? calls.send(socket, pieces[0]!) : calls.sendPieces(socket, pieces.slice(0, count));
      if (sent < 0) return sent;
      this.bytes -= sent;
      let completed = 0;
      while (completed < count && sent >= pieces[completed]!.length) sent -= pieces[completed++]!.length;
      this.complete(completed, null);
      if (completed === count) continue;
      pieces[0] = pieces[0]!.subarray(sent);
      break;
    }
    return 0;
  }

  /** Discards all writes, and passes `error` to their callbacks. */
  fail(error: Error): void {
    this.bytes = 0;
    this.complete(this.pieces.length, error);
  }

  private complete(count: number, error: Error | null): void {
    this.pieces.splice(0, count);
    for (const done of this.callbacks.splice(0, count)) if (done !== undefined) process.nextTick(done, error);
  }
}
