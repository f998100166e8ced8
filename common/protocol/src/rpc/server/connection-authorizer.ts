import { MalformedBytes } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Identity } from '../../service/index.js';
import type { ServiceCaller } from '../../users/index.js';
import { type SaslLogin, unauthorizedRefusal } from '../handshake/index.js';
import { type AuthorizationContext, type CallDenial, CallerRights, DEFAULT_FRAME_BYTES } from './authorization.js';
import type { RpcMethodEntry } from './call.js';
import { type RefusalContext, type RefusedConnection, refuseConnection } from './connection-refusal.js';
import type { DispatchContext } from './dispatcher.js';
import type { FlowControl } from './flow-control.js';

/** What an authorizer needs of its server. `RpcServer` documents the members. */
export interface AuthorizerContext
  extends AuthorizationContext,
    RefusalContext,
    Pick<DispatchContext, 'retirementRefusal'> {
  readonly clock: Clock;
}

/** What an authorizer needs of its connection. `RpcConnection` documents the members. */
export interface AuthorizedConnection extends RefusedConnection {
  readonly gone: boolean;
  readonly flow: FlowControl;
  identity: Identity;
  lastActiveMs: number;
  decideLogin(
    caller: ServiceCaller,
    identity: SaslLogin['identity'],
    done: (refusal: Failure | undefined) => void,
  ): void;
  decideLongFrame(frameBytes: number, accepted: () => void): void;
  destroy(): void;
  layerFailed(error: unknown): void;
  queueIteration(): void;
}

/**
 * Authorizes the login of one connection, its calls and its long frames. A decision is usually immediate, but may wait for a
 * group lookup. On a worker, the main thread decides.
 */
export class ConnectionAuthorizer {
  /** True while a decision waits. The connection then holds its later frames. */
  isDeciding = false;
  private readonly server: AuthorizerContext;
  private readonly connection: AuthorizedConnection;
  /** Undefined until the connection context has been accepted. */
  private rights: CallerRights | undefined = undefined;
  /** The length up to which the unfinished frame is known to be allowed. */
  private allowedFrameBytes = DEFAULT_FRAME_BYTES;
  /** The decision for the first held frame, which has waited for it. */
  private verdict: { readonly denial: CallDenial | undefined } | undefined = undefined;

  constructor(server: AuthorizerContext, connection: AuthorizedConnection) {
    this.server = server;
    this.connection = connection;
  }

  /** Sets the identity of the connection and calls `accepted`, or closes the connection. */
  logIn(identity: SaslLogin['identity'], accepted: () => void): void {
    const { server, connection } = this;
    const { clientAddress } = connection;
    const { user, realUser, authMethod, principal, groups, qop } = identity;
    const caller = { user, realUser, authMethod, principal, groups, qop, clientAddress, isGone: () => connection.gone };
    this.decide<Failure | undefined>(
      (done) => connection.decideLogin(caller, identity, done),
      (denied) => {
        if (denied !== undefined)
          return refuseConnection(server, connection, unauthorizedRefusal(denied.code, denied.message));
        connection.identity = caller;
        this.rights = new CallerRights(server, caller);
        accepted();
      },
    );
  }

  /** Authorizes a call and dispatches it. Returns false if the decision is pending. */
  admit(method: RpcMethodEntry, frameBytes: number, own: boolean): boolean {
    const { connection } = this;
    if (connection.handshake.hasTokenEnded(connection.lastActiveMs)) {
      // The client connects again, with a newer token if it has one. If not, that login tells it what has happened.
      connection.destroy();
      return true;
    }
    const rights = this.rights as CallerRights;
    let denial: CallDenial | undefined;
    if (this.verdict !== undefined || !rights.isKnownToAllow(method)) {
      if (this.verdict === undefined) this.authorize(rights, method);
      if (this.verdict === undefined) return connection.gone;
      denial = this.verdict.denial;
      this.verdict = undefined;
    }
    connection.queueIteration();
    connection.calls.dispatch(method, frameBytes, own, denial?.refusal);
    return true;
  }

  /** True if a call of this method, which the connection's worker has received, passes all checks without a wait. */
  admitsAtOnce(method: RpcMethodEntry, nowMs: number): boolean {
    const { rights, connection } = this;
    const { calls } = connection;
    connection.lastActiveMs = nowMs;
    calls.protocol = method.protocol;
    if (connection.gone || rights === undefined || calls.grace !== undefined) return false;
    if (connection.handshake.hasTokenEnded(nowMs) || this.server.retirementRefusal(method.protocol) !== undefined)
      return false;
    if (!rights.isKnownToAllow(method)) rights.authorize(method, () => undefined);
    return rights.isKnownToAllow(method);
  }

  /** No more of a long frame is read unless the caller may use a method with such requests. */
  reviewUnfinishedFrame(frameBytes: number): void {
    if (frameBytes <= this.allowedFrameBytes || this.isDeciding || this.connection.gone) return;
    this.decide<void>(
      (done) => this.connection.decideLongFrame(frameBytes, done),
      () => {
        this.allowedFrameBytes = frameBytes;
      },
    );
  }

  /** The permission for a long frame ends with that frame. */
  frameEnded(): void {
    this.allowedFrameBytes = DEFAULT_FRAME_BYTES;
  }

  /** Calls `accepted` if the caller may use a method with such requests. Otherwise closes the connection. */
  authorizeLongFrame(frameBytes: number, accepted: () => void): void {
    const { connection } = this;
    const decided = (method: RpcMethodEntry | undefined): void => {
      if (method === undefined) {
        const message = `a request of ${frameBytes} bytes is longer than this caller may send`;
        connection.layerFailed(new MalformedBytes(message));
        return;
      }
      if (method.policy !== undefined) connection.flow.privilege();
      accepted();
    };
    if (this.rights === undefined) decided(undefined);
    else this.rights.findMethodFor(frameBytes, decided);
  }

  /** Sets `verdict`, now or later. */
  private authorize(rights: CallerRights, method: RpcMethodEntry): void {
    const { connection, server } = this;
    this.decide<CallDenial | undefined>(
      (done) => rights.authorize(method, done),
      (denial) => {
        this.verdict = { denial };
        if (denial === undefined && method.policy !== undefined) connection.flow.privilege();
        if (denial?.isByAcl !== true) return;
        const { user, authMethod, clientAddress } = connection.identity;
        server.stats.authorizationFailures++;
        server.loginFailed({ user, authMethod, clientAddress, cause: denial.refusal.message }, connection);
      },
    );
  }

  /** Held frames continue at the end of an iteration, because the server's reader may be in use when the result comes. */
  private decide<Result>(ask: (done: (result: Result) => void) => void, apply: (result: Result) => void): void {
    this.isDeciding = true;
    ask((result) => {
      this.isDeciding = false;
      if (this.connection.gone) return;
      apply(result);
      this.connection.queueIteration();
    });
  }
}
