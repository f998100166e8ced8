import { type Failure, isFailure } from '@rfs/base/failure';
import { type AuthToLocal, type GssContext, GssSaslServer, type KerberosAcceptor } from '../../kerberos/index.js';
import {
  type RpcSaslProto,
  type RpcSaslProto_SaslAuth as SaslAuth,
  RpcSaslProto_SaslState as SaslState,
} from '../../messages/index.js';
import { DigestMd5Server, type Qop, SaslError, type SecurityLayer } from '../../sasl/index.js';
import type { AuthMethod, Identity } from '../../service/index.js';
import type { TokenAuthority, ValidToken } from '../../tokens/index.js';
import type { LoginScheduler } from './login-queues.js';
import { KERBEROS_AUTH, SIMPLE_AUTH, TOKEN_AUTH, TOKEN_DIGEST_OPTIONS, unauthorizedRefusal } from './negotiation.js';

/** How the clients of a secure server log in. */
export interface RpcAuthentication {
  readonly qops: readonly Qop[];
  /** True when the identity of a caller includes the negotiated quality. */
  readonly reportsQop?: boolean;
  /** Without it, TOKEN is not offered. */
  readonly tokens: Pick<TokenAuthority, 'verify' | 'hasEnded'> | undefined;
  /** Without it, KERBEROS is not offered. */
  readonly kerberos: KerberosAcceptor | undefined;
  /** True if unauthenticated clients (SIMPLE) are accepted. */
  readonly takesSimple: boolean;
  readonly authToLocal: AuthToLocal;
  /** True when requests need not be wrapped although the client has agreed to it. */
  readonly takesUnwrapped: boolean;
}

/** The identity of an authenticated client. */
export interface SaslLogin extends Pick<ValidToken, 'transfersOnlyAfterMs'> {
  readonly identity: Omit<Identity, 'clientAddress'>;
  readonly tokenIdentifier?: Uint8Array;
  /** Null when the calls are not protected. */
  readonly layer: SecurityLayer | null;
}

const EMPTY = new Uint8Array(0);

/** The methods that a server offers, as Hadoop's messages list them. */
export function formatAuthMethods({ tokens, kerberos }: RpcAuthentication): string {
  return `[${[...(tokens ? ['TOKEN'] : []), ...(kerberos ? ['KERBEROS'] : [])].join(', ')}]`;
}

/** The server's side of one SASL login with TOKEN or KERBEROS (Server.Connection.processSaslMessage). */
export class SaslServer {
  /** What the client has chosen. */
  method: AuthMethod = 'SIMPLE';
  /** Set when the response is SUCCESS. */
  login: SaslLogin | undefined;
  private readonly settings: RpcAuthentication;
  private readonly schedule: LoginScheduler;
  private readonly digest: DigestMd5Server;
  private context: GssContext | undefined;
  private hasOffered = false;
  /** Handles the next response of the chosen method. */
  private evaluate: ((response: Uint8Array) => Promise<RpcSaslProto>) | undefined;

  constructor(settings: RpcAuthentication, schedule: LoginScheduler) {
    this.schedule = schedule;
    this.settings = settings;
    this.digest = new DigestMd5Server({ ...TOKEN_DIGEST_OPTIONS, qops: settings.qops });
  }

  /** Returns the response to a message. Only one may be handled at a time. Throws Refusal and SaslError. */
  async receive({ state, token, auths }: RpcSaslProto): Promise<RpcSaslProto> {
    if (state === SaslState.RESPONSE && this.evaluate !== undefined) return this.evaluate(token ?? EMPTY);
    if (this.evaluate !== undefined || (state !== SaslState.NEGOTIATE && state !== SaslState.INITIATE)) {
      throw new SaslError(`Client sent unsupported state ${state}`);
    }
    if (state === SaslState.NEGOTIATE) {
      if (this.hasOffered) throw unauthorizedRefusal('AccessControlException', 'Client already attempted negotiation');
      return this.offer();
    }
    if (auths.length !== 1) throw new SaslError('Client mechanism is malformed');
    return this.initiate(auths[0] as SaslAuth, token ?? EMPTY);
  }

  /** True if the client chooses SIMPLE and that is allowed. No response is sent. */
  isSimple({ state, auths }: RpcSaslProto): boolean {
    const isChoice = state === SaslState.INITIATE && this.evaluate === undefined && auths.length === 1;
    return this.settings.takesSimple && isChoice && auths[0]?.method === SIMPLE_AUTH.method;
  }

  dispose(): void {
    this.context?.dispose();
  }

  private offered(): SaslAuth[] {
    const { tokens, kerberos, takesSimple } = this.settings;
    const [protocol, serverId] = kerberos?.principal.split(/[/@]/) ?? [];
    return [
      ...(tokens ? [{ ...TOKEN_AUTH, challenge: this.digest.challenge }] : []),
      ...(kerberos ? [{ ...KERBEROS_AUTH, protocol, serverId }] : []),
      ...(takesSimple ? [SIMPLE_AUTH] : []),
    ];
  }

  private offer(): RpcSaslProto {
    this.hasOffered = true;
    return { state: SaslState.NEGOTIATE, auths: this.offered() };
  }

  private async initiate(chosen: SaslAuth, token: Uint8Array): Promise<RpcSaslProto> {
    const { kerberos, qops } = this.settings;
    const isOffered = this.offered().some(
      ({ method, mechanism }) => method === chosen.method && mechanism === chosen.mechanism,
    );
    if (!isOffered) {
      if (!this.hasOffered) return this.offer();
      const text = `${chosen.method.slice(0, 20)} authentication is not enabled.  Available:${formatAuthMethods(this.settings)}`;
      throw unauthorizedRefusal('AccessControlException', text);
    }
    if (kerberos !== undefined && chosen.method === KERBEROS_AUTH.method) {
      const context = kerberos.accept();
      const exchange = new GssSaslServer(context, qops);
      this.method = 'KERBEROS';
      this.context = context;
      this.evaluate = (response) => this.kerberosResponse(context, exchange, response);
      return this.evaluate(token);
    }
    this.method = 'TOKEN';
    this.evaluate = (response) => this.tokenResponse(response);
    return token.length > 0
      ? this.evaluate(token)
      : { state: SaslState.CHALLENGE, token: this.digest.challenge, auths: [] };
  }

  private async kerberosResponse(
    context: GssContext,
    exchange: GssSaslServer,
    response: Uint8Array,
  ): Promise<RpcSaslProto> {
    const challenge = await this.schedule('KERBEROS', () => exchange.evaluate(response));
    const { layer } = exchange;
    if (layer === undefined) return { state: SaslState.CHALLENGE, token: challenge, auths: [] };
    const principal = context.client;
    const user = this.settings.authToLocal(principal);
    if (isFailure(user)) throw unauthorizedRefusal(user.code, user.message);
    if (layer === null) context.dispose();
    const qop = this.settings.reportsQop ? exchange.qop : undefined;
    this.login = { identity: { user, realUser: undefined, authMethod: 'KERBEROS', principal, qop }, layer };
    return { state: SaslState.SUCCESS, auths: [] };
  }

  private async tokenResponse(message: Uint8Array): Promise<RpcSaslProto> {
    const response = this.digest.readResponse(message);
    const tokenIdentifier = Buffer.from(response.username, 'base64');
    const valid = await this.schedule(
      'TOKEN',
      () => new Promise<ValidToken | Failure>((done) => this.settings.tokens?.verify(tokenIdentifier, done)),
    );
    if (isFailure(valid)) throw unauthorizedRefusal(valid.code, valid.message);
    const { rspauth, layer } = response.verify(Buffer.from(valid.password).toString('base64'));
    const qop = this.settings.reportsQop ? response.qop : undefined;
    const { owner, transfersOnlyAfterMs } = valid;
    this.login = { identity: { ...owner, authMethod: 'TOKEN', qop }, tokenIdentifier, transfersOnlyAfterMs, layer };
    return { state: SaslState.SUCCESS, token: rspauth, auths: [] };
  }
}
