import { CALL_ID_CONNECTION_CONTEXT } from '../constants.js';
import type { CompletedHandshake } from '../handshake/index.js';
import { RpcConnection } from '../server/connection.js';

/** The main thread's part of a `WorkerConnection`. It gets whole frames, and the worker counts the bytes. */
export class RelayedConnection extends RpcConnection {
  /** Continues after the handshake, which the worker has handled. Calls `accepted` unless the caller is refused. */
  continueLogin(handshake: CompletedHandshake, accepted: () => void): void {
    this.header.callId = CALL_ID_CONNECTION_CONTEXT;
    this.handshake.continueAfter(handshake);
    this.logIn(handshake.identity, accepted);
  }

  /** Takes a frame that the worker has read. */
  relayedFrame(buffer: Buffer, start: number, end: number, own: boolean): void {
    if (this.gone) return;
    this.lastActiveMs = this.server.clock.monotonicMs();
    this.frame(buffer, start, end, own);
    this.received(end - start);
  }

  protected get unfinishedBytes(): number {
    return 0;
  }
}
