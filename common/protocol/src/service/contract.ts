import type { Codec } from '@rfs/base/bytes';
import type { Failure } from '@rfs/base/failure';
import type { StepTimer } from '@rfs/base/slow-operations';
import type { Span } from '@rfs/base/tracing';
import type { ClientNamenodeProtocolMethods } from '../messages/index.js';
import type { Identity } from './identity.js';

type Calls = typeof ClientNamenodeProtocolMethods;
type MessageOf<C> = C extends Codec<infer Message> ? Message : never;

/** Every call of ClientProtocol, by its name on the wire. */
export type ClientMethod = keyof Calls;
export type RequestOf<M extends ClientMethod> = MessageOf<Calls[M]['request']>;
export type ResponseOf<M extends ClientMethod> = MessageOf<Calls[M]['response']>;

/** The state id of a client that has not seen any state. */
export const NO_STATE_ID = -1;

/**
 * Everything about a caller that can change the result of a call. All of it is sent along when a call is forwarded to
 * the leader, so the result there is the same.
 */
export interface CallContext extends Identity {
  /** The id of the client, 16 bytes. If it is empty, the retry cache is not used. */
  readonly clientId: Uint8Array;
  /** Negative when the retry cache is not used. */
  readonly callId: number;
  /** How often the client has sent the call before. */
  readonly retryCount: number;
  /** For a forwarded call, identifies the namenode that has received it from its client. */
  readonly receivingNamenode?: number | undefined;
  /** How often a namenode has already forwarded this attempt without getting a response. */
  readonly resendCount?: number | undefined;
  /**
   * Set by a namenode that sends a call to a nameservice regardless of whether it owns the path, usually to several.
   * The nameservice responds for its own part of the tree if it has the mount table of this epoch; with 0, under any
   * table. For `isPart`, a newer table is accepted if nothing at or below the path has changed its owner since.
   */
  readonly partEpoch?: number | undefined;
  /** This call is one of several partial calls for one client call. Only the client's call is counted and audited. */
  readonly isPart?: boolean | undefined;
  readonly callerContext: string | undefined;
  /** The protocol of the endpoint, as the audit log names it. Hadoop RPC if it is left out. */
  readonly protocol?: string | undefined;
  /** The highest state id that the client has seen; NO_STATE_ID when it has seen none. */
  readonly stateId: number;
  /**
   * When the call arrived, on the node's monotonic clock. Calls that arrived in one piece of data have the same time.
   * If an endpoint leaves it out, the time of handling counts.
   *
   * PERF: reading the clock takes as long as decoding a path, and several components need a time for each call.
   */
  readonly receivedMs?: number;
  /** The memory that the request takes, if the endpoint knows it. It is not forwarded. */
  readonly requestBytes?: number;
  /** True when the client has disconnected, if the endpoint can tell. It is not forwarded. */
  isGone?(): boolean;
  /** See `ReplySink.holdWhileUnread`, for a stage whose sink is not the endpoint's. It is not forwarded. */
  holdWhileUnread?(resume: () => void): boolean;
  /** The span of the call; undefined when it is not traced. */
  readonly span?: Span | undefined;
  /** Set by a namenode that times the call. Whatever makes the call wait enters its step. It is not forwarded. */
  timer?: StepTimer | undefined;
  /**
   * A handler that replies long after it has read the state calls this at the time of the read. It is not forwarded.
   */
  readonly onRead?: (() => void) | undefined;
}

/**
 * The `requestBytes` of a call for an HTTP request: the limit for its request line and headers. A waiting call keeps them in
 * memory, even after its client has disconnected.
 */
export const MAX_HTTP_HEAD_BYTES = 65_536;

const CLIENT_ID_BYTES = 16;

/** True when the retry cache can recognize the call. */
export function hasCallId({ clientId, callId }: CallContext): boolean {
  return callId >= 0 && clientId.length === CLIENT_ID_BYTES;
}

/**
 * Gets the response to one call, exactly once, now or later. It may also be called after the client has disconnected.
 */
export interface ReplySink<Response> {
  /**
   * Sends the response. It was read from a state at least as new as `stateId`, which is by default this replica's own
   * state.
   */
  reply(response: Response, stateId?: number): void;
  /**
   * Refuses the call. The refusal may depend on the state, like a response: it was decided at a state at least as new
   * as `stateId`.
   */
  fail(failure: Failure, stateId?: number): void;
  /**
   * For a queued call that has not begun. Returns true if it must not begin now, because its client is not reading its
   * responses. `resume` is then called later, unless the client disconnects, which ends the call.
   */
  holdWhileUnread?(resume: () => void): boolean;
  /** True if the client of an HTTP request has disconnected. A queued call is then refused instead of served. */
  isAbandoned?(): boolean;
}

/** The interface that all endpoints of a namenode call: Hadoop RPC and WebHDFS. */
export interface ClientService {
  /** The applied Raft index of this replica. The next response may contain it as its state id. */
  readonly stateId: number;
  call<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    context: CallContext,
    sink: ReplySink<ResponseOf<M>>,
  ): void;
}

/** Negative if a client made the call `a` before `b`, and positive if after. Call ids have 31 bits and wrap (Client.nextCallId). */
export function compareCallIds(a: number, b: number): number {
  return (a - b) << 1;
}
