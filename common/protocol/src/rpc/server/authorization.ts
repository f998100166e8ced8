import type { Failure } from '@rfs/base/failure';
import type { ServiceAcls, ServiceCaller } from '../../users/index.js';
import { DEFAULT_REQUEST_BYTES } from '../protocol.js';
import type { RpcMethodEntry } from './call.js';
import type { ProtocolTable } from './protocol-table.js';

/** Room for what SASL wrapping adds to a request. */
const WRAPPING_BYTES = 1024;

/** The longest frame that every caller may send after its login. */
export const DEFAULT_FRAME_BYTES = DEFAULT_REQUEST_BYTES + WRAPPING_BYTES;

/** What the authorization of calls needs of the server. */
export interface AuthorizationContext {
  readonly table: ProtocolTable;
  readonly acls: ServiceAcls | undefined;
}

/** A refusal, and whether the service ACL has made it. */
export interface CallDenial {
  readonly refusal: Failure;
  readonly isByAcl: boolean;
}

/**
 * Decides which methods the caller of one connection may use, and so how long its requests may be. A client may call
 * any protocol, whichever it has announced.
 */
export class CallerRights {
  private readonly server: AuthorizationContext;
  private readonly caller: ServiceCaller;
  /** The last protocol that the service ACLs have allowed, and their version at that time. */
  private allowedProtocol = '';
  private allowedVersion = 0;

  constructor(server: AuthorizationContext, caller: ServiceCaller) {
    this.server = server;
    this.caller = caller;
  }

  /** True if `authorize` is known to accept the caller. This is so for nearly every call of a client. */
  isKnownToAllow(method: RpcMethodEntry): boolean {
    return method.policy === undefined && this.isAllowedProtocol(method.protocol);
  }

  /** Applies the service ACL and the method's policy. Calls `done` once, now or later. */
  authorize({ protocol, policy }: RpcMethodEntry, done: (denial: CallDenial | undefined) => void): void {
    this.checkProtocol(protocol, (refusal) => {
      if (refusal !== undefined) done({ refusal, isByAcl: true });
      else if (policy === undefined) done(undefined);
      else policy.authorize(this.caller, (denied) => done(denied && { refusal: denied, isByAcl: false }));
    });
  }

  /**
   * Finds a method that the caller may use and whose request may need a frame of this length. The frame itself cannot
   * tell its method yet: with SASL wrapping, Hadoop's client encrypts a whole request in one piece.
   */
  findMethodFor(frameBytes: number, done: (method: RpcMethodEntry | undefined) => void): void {
    const candidates = this.server.table.methodsAccepting(frameBytes - WRAPPING_BYTES);
    // A restricted method also shows that the caller is privileged.
    candidates.sort((a, b) => Number(b.policy !== undefined) - Number(a.policy !== undefined));
    const tryNext = (): void => {
      const method = candidates.shift();
      if (method === undefined) done(undefined);
      else this.authorize(method, (denial) => (denial === undefined ? done(method) : tryNext()));
    };
    tryNext();
  }

  private isAllowedProtocol(protocol: string): boolean {
    const { acls } = this.server;
    return acls === undefined || (protocol === this.allowedProtocol && acls.version === this.allowedVersion);
  }

  private checkProtocol(protocol: string, done: (refusal: Failure | undefined) => void): void {
    const { acls } = this.server;
    if (acls === undefined || this.isAllowedProtocol(protocol)) {
      done(undefined);
      return;
    }
    const { version } = acls;
    acls.check(this.caller, protocol, (refusal) => {
      if (refusal === undefined) {
        this.allowedProtocol = protocol;
        this.allowedVersion = version;
      }
      done(refusal);
    });
  }
}
