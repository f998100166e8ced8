import type { HdfsFailure } from '../exceptions/index.js';
import { kerberosFailure } from './errors.js';
import {
  emptyGssBuffer,
  GSS_S_COMPLETE,
  GSS_S_CONTINUE_NEEDED,
  type Gssapi,
  type GssBuffer,
  type GssHandle,
  type GssOutParameter,
  type GssStatus,
  toGssBuffer,
} from './gssapi.js';

/** One side of a Kerberos authentication (a security context of RFC 2743). It must be disposed. */
export interface GssContext {
  /** True when no more tokens are expected. The last `step` may still have returned one for the other side. */
  readonly established: boolean;
  /** The principals of both sides, once established. */
  readonly client: string;
  readonly service: string;
  /**
   * Takes the other side's token (none in the client's first step) and returns the next one, which may be empty. It
   * runs in another thread. Only one step may run at a time.
   */
  step(token?: Uint8Array): Promise<Buffer | HdfsFailure>;
  /** Signs a message, and encrypts it if `encrypt` is set. The other side must unwrap messages in the same order. */
  wrap(message: Uint8Array, encrypt: boolean): Buffer | HdfsFailure;
  /** Fails for a token that was changed, repeated or reordered, or that is not encrypted although it must be. */
  unwrap(token: Uint8Array, mustBeEncrypted: boolean): Buffer | HdfsFailure;
  /** Frees the library's memory. It may be called at any time, also twice. */
  dispose(): void;
}

/** What differs between client and server. */
export interface GssRole {
  /** The prefix of error messages. */
  readonly what: string;
  readonly queue: GssStepQueue;
  /** The only principal that the server may turn out to be. */
  readonly service?: string | undefined;
  step(handle: GssOutParameter<GssHandle | null>, input: GssBuffer, output: GssBuffer): Promise<GssStatus>;
  release(): void;
}

/** 1.2.840.113554.1.2.2, and the number that old versions of Windows use for it. */
export const KERBEROS_MECHANISM_OID = '2a864886f712010202';
const WINDOWS_MECHANISM = '2a864882f712010202';
const ANONYMOUS_FLAG = 64;

/**
 * Runs steps sequentially. They use the thread pool that also syncs files, so a burst of logins or an unresponsive KDC
 * must not occupy all its threads.
 */
export class GssStepQueue {
  private last: Promise<unknown> = Promise.resolve();

  run<T>(step: () => Promise<T>): Promise<T> {
    const result = this.last.then(step, step);
    this.last = result;
    return result;
  }
}

/** A context in the system's library. */
export class NativeGssContext implements GssContext {
  established = false;
  client = '';
  service = '';
  private readonly gss: Gssapi;
  private readonly role: GssRole;
  private readonly handle: GssOutParameter<GssHandle | null> = [null];
  private stepping = false;
  private disposed = false;

  constructor(gss: Gssapi, role: GssRole) {
    this.gss = gss;
    this.role = role;
  }

  async step(token: Uint8Array = new Uint8Array(0)): Promise<Buffer | HdfsFailure> {
    if (this.stepping || this.established) return kerberosFailure(this.role.what, 'received an unexpected token');
    this.stepping = true;
    const input = toGssBuffer(Buffer.from(token));
    try {
      return await this.role.queue.run(() => this.exchange(input));
    } finally {
      this.stepping = false;
      if (this.disposed) this.dispose();
    }
  }

  wrap(message: Uint8Array, encrypt: boolean): Buffer | HdfsFailure {
    const output = emptyGssBuffer();
    const encrypted: GssOutParameter<number> = [0];
    const status = this.gss.call('wrap', this.handle[0], encrypt ? 1 : 0, 0, toGssBuffer(message), encrypted, output);
    return this.checked('Cannot wrap a message', status, output, encrypt && encrypted[0] === 0);
  }

  unwrap(token: Uint8Array, mustBeEncrypted: boolean): Buffer | HdfsFailure {
    const output = emptyGssBuffer();
    const encrypted: GssOutParameter<number> = [0];
    const status = this.gss.call('unwrap', this.handle[0], toGssBuffer(token), output, encrypted, null);
    return this.checked('Cannot unwrap a message', status, output, mustBeEncrypted && encrypted[0] === 0);
  }

  dispose(): void {
    this.disposed = true;
    if (this.stepping) return;
    if (this.handle[0]) this.gss.call('delete_sec_context', this.handle, null);
    this.handle[0] = null;
    this.role.release();
  }

  private checked(what: string, status: GssStatus, output: GssBuffer, lacksEncryption: boolean): Buffer | HdfsFailure {
    const bytes = this.gss.take(output);
    if (status.major !== GSS_S_COMPLETE) return kerberosFailure(what, this.gss.describeStatus(status));
    return lacksEncryption ? kerberosFailure(what, 'it is not encrypted') : bytes;
  }

  private async exchange(input: GssBuffer): Promise<Buffer | HdfsFailure> {
    const { gss, role } = this;
    if (this.disposed) return kerberosFailure(role.what, 'the connection has ended');
    const output = emptyGssBuffer();
    const status = await role.step(this.handle, input, output);
    const next = gss.take(output);
    if (status.major === GSS_S_CONTINUE_NEEDED) return next;
    if (status.major !== GSS_S_COMPLETE) return kerberosFailure(role.what, gss.describeStatus(status));
    return this.establish() ?? next;
  }

  /** SPNEGO offers every mechanism that is installed. Only the names of Kerberos are principals. */
  private establish(): HdfsFailure | undefined {
    const { gss, role } = this;
    const [client, service, mechanism]: [
      GssOutParameter<GssHandle | null>,
      GssOutParameter<GssHandle | null>,
      GssOutParameter<GssHandle>,
    ] = [[null], [null], [0n]];
    const flags: GssOutParameter<number> = [0];
    const status = gss.call('inquire_context', this.handle[0], client, service, null, mechanism, flags, null, null);
    if (status.major !== GSS_S_COMPLETE) return kerberosFailure(role.what, gss.describeStatus(status));
    const names = { client: gss.takeName(client), service: gss.takeName(service) };
    const isKerberos = [KERBEROS_MECHANISM_OID, WINDOWS_MECHANISM].includes(gss.oidAt(mechanism[0]));
    if (!isKerberos || (flags[0] & ANONYMOUS_FLAG) !== 0) {
      return kerberosFailure(role.what, 'the other side is anonymous or does not use Kerberos');
    }
    if (role.service !== undefined && names.service !== role.service) {
      return kerberosFailure(role.what, `wrong principal: the ticket is for ${names.service}`);
    }
    this.client = names.client;
    this.service = names.service;
    this.established = true;
    return undefined;
  }
}
