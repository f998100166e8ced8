import { type ByteReader, type ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import type { AuthToLocal } from '../../kerberos/index.js';
import {
  decodeIpcConnectionContextProto,
  RpcResponseHeaderProto_RpcErrorCodeProto as ErrorCode,
  type RpcSaslProto,
  type UserInformationProto,
} from '../../messages/index.js';
import type { AuthMethod } from '../../service/index.js';
import { CONNECTION_HEADER_BYTES } from '../constants.js';
import type { ClusterSecret } from './cluster-secret.js';
import type { LoginScheduler } from './login-queues.js';
import {
  checkConnectionHeader,
  FatalRpcRefusal,
  readSaslMessage,
  respondWithSimpleFallback,
  unauthorizedRefusal,
} from './negotiation.js';
import { formatAuthMethods, type RpcAuthentication, type SaslLogin, SaslServer } from './sasl-server.js';
import { ClusterSecretSaslServer, notAMemberRefusal } from './secret-authentication.js';

/** The longest message of a handshake. A ticket of Active Directory lists the groups of its user; other messages have only names. */
const MESSAGE_BYTES = 8192;
const TICKET_MESSAGE_BYTES = 65536;
/** PERF: a token is not looked up again for every call. */
const TOKEN_CHECK_MS = 1000;

/** The authentication that a port requires. If neither field is set, clients are trusted. */
export interface PortAuthRequirements {
  /** The secret that clients must prove to know. */
  readonly secret?: ClusterSecret | undefined;
  readonly authentication?: RpcAuthentication | undefined;
  /** Turns the principals that clients name into user names. Without it, names stay as they are. */
  readonly authToLocal?: AuthToLocal | undefined;
}

/** The result of a handshake, in a form that can be sent to another thread. */
export interface CompletedHandshake {
  /** The caller that the connection context names. */
  readonly identity: SaslLogin['identity'];
  /** Undefined for a client that has not used SASL. Its `layer` is null. */
  readonly sasl: SaslLogin | undefined;
}

/**
 * Handles what a client sends before its first call (Server.Connection): the connection header, SASL, and the connection
 * context. SASL ends in SIMPLE, in a login or, at a port for members only, in the proof that the client is a member.
 */
export class ServerHandshake {
  /** True after the client has identified itself. */
  done = false;
  /** The length of the SASL message that waits for its response. */
  heldBytes = 0;
  readonly maxMessageBytes: number;
  private readonly schedule: LoginScheduler;
  private tokenCheckDueMs = Number.NEGATIVE_INFINITY;
  private readonly header = Buffer.alloc(CONNECTION_HEADER_BYTES);
  private headerBytes = 0;
  private expectsSasl = false;
  private isMember = false;
  private readonly check: ClusterSecretSaslServer | null;
  private readonly authentication: RpcAuthentication | undefined;
  private readonly authToLocal: AuthToLocal | undefined;
  private sasl: SaslServer | null = null;
  private relayed: CompletedHandshake | undefined = undefined;

  constructor({ secret, authentication, authToLocal }: PortAuthRequirements, schedule: LoginScheduler) {
    this.schedule = schedule;
    this.maxMessageBytes = authentication?.kerberos ? TICKET_MESSAGE_BYTES : MESSAGE_BYTES;
    this.authToLocal = authToLocal;
    this.check = secret === undefined ? null : new ClusterSecretSaslServer(secret);
    this.authentication = authentication;
  }

  /** True when the connection header is complete and correct. */
  get begun(): boolean {
    return this.headerBytes === CONNECTION_HEADER_BYTES;
  }

  /** The identity that SASL has established; undefined before that, and for unauthenticated clients. */
  get login(): SaslLogin | undefined {
    return this.sasl?.login ?? this.relayed?.sasl;
  }

  /** The authentication method that the client uses or attempts. */
  get method(): AuthMethod {
    const method = this.sasl?.method ?? this.relayed?.identity.authMethod ?? 'SIMPLE';
    return method === 'SIMPLE' && this.isMember ? 'CERTIFICATE' : method;
  }

  /**
   * Reads the connection header, or the part of it that has arrived. Returns the number of bytes. Throws Refusal.
   * @param isMember true when TLS has proven that the client belongs to the cluster
   */
  takeHeader(memory: Buffer, length: number, writer: ByteWriter, isMember: boolean): number {
    const taken = Math.min(CONNECTION_HEADER_BYTES - this.headerBytes, length);
    memory.copy(this.header, this.headerBytes, 0, taken);
    this.headerBytes += taken;
    if (!this.begun) return taken;
    this.expectsSasl = checkConnectionHeader(this.header, writer);
    this.isMember = isMember;
    if (this.check !== null && !this.expectsSasl) throw notAMemberRefusal();
    const { authentication } = this;
    if (authentication === undefined) return taken;
    if (this.expectsSasl) this.sasl = new SaslServer(authentication, this.schedule);
    else if (!isMember && !authentication.takesSimple) {
      const text = `SIMPLE authentication is not enabled.  Available:${formatAuthMethods(authentication)}`;
      throw unauthorizedRefusal('AccessControlException', text);
    }
    return taken;
  }

  /**
   * Handles a SASL message. The response is written to `writer` immediately, or returned as a promise during a login.
   * Throws Refusal and MalformedBytes; the promise can also reject with SaslError.
   */
  receiveSasl(reader: ByteReader, writer: ByteWriter): Promise<RpcSaslProto> | null {
    if (!this.expectsSasl) throw outOfSequenceRefusal('SASL was not asked for');
    if (this.heldBytes > 0) throw outOfSequenceRefusal('Received a SASL message before the previous one was answered');
    if (this.sasl !== null) return this.respondLater(this.sasl, reader);
    if (this.check === null) respondWithSimpleFallback(reader, writer);
    this.expectsSasl = this.check !== null && !this.check.receive(reader, writer);
    return null;
  }

  /** Reads the connection context. `user` is empty when it names none. Throws Refusal and MalformedBytes. */
  receiveContext(reader: ByteReader): SaslLogin['identity'] {
    if (this.expectsSasl) throw outOfSequenceRefusal('Connection context during SASL negotiation');
    if (this.done) throw outOfSequenceRefusal('Connection context already processed');
    if (reader.remaining > MESSAGE_BYTES) throw new MalformedBytes('the connection context is too long');
    const stop = reader.delimitedEnd();
    if (stop !== reader.end) throw new MalformedBytes('bytes after the connection context');
    const { userInfo = {} } = decodeIpcConnectionContextProto(reader, stop);
    const identity = this.identityOf(userInfo);
    this.done = true;
    return identity;
  }

  /** Takes over the result of a handshake that another thread has handled. */
  continueAfter(handshake: CompletedHandshake): void {
    this.relayed = handshake;
    this.done = true;
  }

  /**
   * True if the client has logged in with a token that has since expired, or was cancelled or revoked.
   * @param nowMs the time on a monotonic clock
   */
  hasTokenEnded(nowMs: number): boolean {
    const identifier = this.login?.tokenIdentifier;
    if (identifier === undefined || nowMs < this.tokenCheckDueMs) return false;
    if (this.authentication?.tokens?.hasEnded(identifier) === true) return true;
    this.tokenCheckDueMs = nowMs + TOKEN_CHECK_MS;
    return false;
  }

  /** Frees what a login holds outside the heap. Its security layer cannot be used afterwards. */
  dispose(): void {
    this.sasl?.dispose();
  }

  private respondLater(sasl: SaslServer, reader: ByteReader): Promise<RpcSaslProto> | null {
    const length = reader.remaining;
    const message = readSaslMessage(reader);
    if (sasl.isSimple(message)) {
      this.expectsSasl = false;
      return null;
    }
    this.heldBytes = length;
    return sasl.receive(message).then((response) => {
      this.heldBytes = 0;
      this.expectsSasl = sasl.login === undefined;
      return response;
    });
  }

  /**
   * An authenticated client that specifies another user impersonates that user
   * (Server.Connection.processConnectionContext).
   */
  private identityOf({ effectiveUser = '', realUser }: UserInformationProto): SaslLogin['identity'] {
    const proven = this.login?.identity;
    if (proven === undefined) {
      // A cluster member sends user names, not principals.
      const nameOf = (name: string): string => (this.isMember ? name : this.userOf(name));
      const real = realUser === undefined ? undefined : nameOf(realUser);
      return { user: nameOf(effectiveUser), realUser: real, authMethod: this.method };
    }
    if (effectiveUser === '' || effectiveUser === proven.principal || effectiveUser === proven.user) return proven;
    const user = this.userOf(effectiveUser);
    if (user === proven.user) return proven;
    if (proven.authMethod !== 'TOKEN') return { ...proven, user, realUser: proven.user };
    const text = `Authenticated user (${proven.user} (auth:TOKEN)) doesn't match what the client claims to be (${user})`;
    throw unauthorizedRefusal('AccessControlException', text);
  }

  private userOf(principal: string): string {
    const user = this.authToLocal?.(principal) ?? principal;
    if (isFailure(user)) throw unauthorizedRefusal(user.code, user.message);
    return user;
  }
}

/** The refusal for a message that arrives out of sequence. */
export function outOfSequenceRefusal(message: string): FatalRpcRefusal {
  return new FatalRpcRefusal('RpcServerException', message, ErrorCode.FATAL_INVALID_RPC_HEADER);
}
