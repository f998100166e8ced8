import { AssertionFailure } from '@rfs/base/assert';
import type { Codec } from '@rfs/base/bytes';
import { Failure } from '@rfs/base/failure';
import type { StepTimer } from '@rfs/base/slow-operations';
import type { Span } from '@rfs/base/tracing';
import type { Qop } from '../../sasl/index.js';
import type { AuthMethod, CallContext, EncodedResponse, Identity, ReplySink } from '../../service/index.js';
import type { ServicePolicy } from '../../users/index.js';

/** A method that a server implements. */
export interface RpcMethodEntry {
  readonly protocol: string;
  readonly name: string;
  readonly request: Codec<unknown>;
  readonly response: Codec<unknown>;
  /** See `Protocol`. */
  readonly keepsBytes: boolean;
  readonly maxRequestBytes: number;
  /** Who may call it; undefined for every user whom the service ACL admits. */
  readonly policy: ServicePolicy | undefined;
  handle(call: RpcCall<unknown>, request: unknown): void;
}

/** On a worker, a call that fails with this gets no response there. The main thread serves it instead. */
export const RELAY_TO_MAIN_THREAD = new Failure('IOException', 'The main thread must serve this call');

/** What a call needs of the connection on which it came. */
export interface CallConnection {
  readonly identity: Identity;
  readonly tokenIdentifier: Uint8Array | undefined;
  readonly clientPort: number;
  readonly gone: boolean;
  readonly relayId: number;
  relay(call: RpcCall<unknown>): void;
  sendReply(call: RpcCall<unknown>, response: unknown, stateId?: number): void;
  sendFailure(call: RpcCall<unknown>, failure: Failure, stateId?: number): void;
  finished(call: RpcCall<unknown>): void;
  holdWhileUnread(resume: () => void): boolean;
}

/**
 * One call from a client: its caller, and the methods to respond. It must get exactly one response, now or later. If
 * the client has disconnected, the response is dropped.
 */
export class RpcCall<Response> implements CallContext, ReplySink<Response> {
  readonly user: string;
  readonly realUser: string | undefined;
  readonly authMethod: AuthMethod;
  readonly principal: string | undefined;
  readonly groups: readonly string[] | undefined;
  readonly qop: Qop | undefined;
  readonly clientId: Uint8Array;
  readonly callId: number;
  readonly retryCount: number;
  readonly clientAddress: string;
  readonly callerContext: string | undefined;
  readonly stateId: number;
  /** When the call arrived, on the server's monotonic clock. */
  readonly receivedMs: number;
  readonly requestBytes: number;
  /** The method that was called. */
  readonly method: RpcMethodEntry;
  private readonly connection: CallConnection;
  /** Undefined when the call is not traced. */
  span: Span | undefined = undefined;
  timer: StepTimer | undefined = undefined;
  /** On a worker, a copy of the call's frame. */
  frame: Buffer | undefined = undefined;
  /** True when the response is an exception. */
  failed = false;
  hasResponded = false;
  /** Called before a response that is no exception is sent. */
  onSuccess: (() => void) | undefined = undefined;

  constructor(
    connection: CallConnection,
    method: RpcMethodEntry,
    clientId: Uint8Array,
    callId: number,
    retryCount: number,
    callerContext: string | undefined,
    stateId: number,
    receivedMs: number,
    requestBytes: number,
  ) {
    const { identity } = connection;
    this.user = identity.user;
    this.realUser = identity.realUser;
    this.authMethod = identity.authMethod;
    this.principal = identity.principal;
    this.groups = identity.groups;
    this.qop = identity.qop;
    this.clientId = clientId;
    this.callId = callId;
    this.retryCount = retryCount;
    this.clientAddress = identity.clientAddress;
    this.callerContext = callerContext;
    this.stateId = stateId;
    this.receivedMs = receivedMs;
    this.requestBytes = requestBytes;
    this.method = method;
    this.connection = connection;
  }

  /** The TCP port of the client. Together with `clientAddress` it names the connection in logs. */
  get clientPort(): number {
    return this.connection.clientPort;
  }

  /** On a worker: the id of the connection for `RelayMainEnd.admit`. */
  get relayId(): number {
    return this.connection.relayId;
  }

  /** The identifier of the token with which the client has logged in. */
  get tokenIdentifier(): Uint8Array | undefined {
    return this.connection.tokenIdentifier;
  }

  /** True when the client has disconnected. Then there is no need to continue working on the call. */
  isGone(): boolean {
    return this.connection.gone;
  }

  /**
   * Sends the response. It was read from a state at least as new as `stateId`, which is by default the server's own
   * state id.
   */
  reply(response: Response | EncodedResponse, stateId?: number): void {
    this.finish();
    this.onSuccess?.();
    this.connection.sendReply(this as RpcCall<unknown>, response, stateId);
  }

  fail(failure: Failure, stateId?: number): void {
    this.finish();
    if (failure === RELAY_TO_MAIN_THREAD) {
      this.connection.relay(this as RpcCall<unknown>);
      return;
    }
    this.failed = true;
    if (this.span !== undefined) this.span.end(failure.code);
    this.connection.sendFailure(this as RpcCall<unknown>, failure, stateId);
  }

  holdWhileUnread(resume: () => void): boolean {
    if (!this.isGone()) return this.connection.holdWhileUnread(resume);
    this.end();
    return true;
  }

  /** Ends a call whose client expects no response. */
  end(): void {
    this.finish();
    this.connection.finished(this as RpcCall<unknown>);
  }

  private finish(): void {
    // PERF: no `assert` here, because its message would be built on every call.
    if (this.hasResponded) throw new AssertionFailure(`call ${this.callId} of ${this.method.name} is answered twice`);
    this.hasResponded = true;
  }
}
