import type { Random } from '@rfs/base/env';
import { NO_STATE_ID } from '../service/index.js';
import { CLIENT_ID_BYTES } from './constants.js';

/**
 * The identity of a client, which is the same for all servers of a cluster: its id, its call ids, and the highest state
 * id that it has seen (ClientId, Client.nextCallId, ClientGSIContext). All its connections share it. So a call that is
 * repeated on another server counts as the same call, and reads never return an older state than before.
 */
export class RpcClientIdentity {
  readonly clientId: Uint8Array;
  /** NO_STATE_ID until the first response comes. */
  stateId = NO_STATE_ID;
  private lastCallId = -1;
  private readonly tracksState: boolean;

  /** Without `tracksState`, calls have no state id, so every namenode serves reads from the newest state. */
  constructor(random: Random, tracksState = true) {
    this.tracksState = tracksState;
    this.clientId = random.bytes(CLIENT_ID_BYTES);
  }

  /** Starts at 0, and again at 0 after 2^31 - 1, because negative ids have a special meaning. */
  nextCallId(): number {
    this.lastCallId = this.lastCallId === 0x7fffffff ? 0 : this.lastCallId + 1;
    return this.lastCallId;
  }

  /**
   * Remembers the state id of a response. Hadoop's client ignores the id of a refusal, so it may later read an older
   * state.
   */
  observeStateId(stateId: number): void {
    if (this.tracksState && stateId > this.stateId) this.stateId = stateId;
  }
}
