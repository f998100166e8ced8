import { kerberosOptions } from '@rfs/base/config';
import { FailureError, isFailure } from '@rfs/base/failure';
import { refusalError } from '../../exceptions/index.js';
import { checkServerPrincipal, type GssContext, GssSaslClient, type ServerKind } from '../../kerberos/index.js';
import {
  type RpcSaslProto,
  type RpcSaslProto_SaslAuth as SaslAuth,
  RpcSaslProto_SaslState as SaslState,
  type TokenProto,
  type UserInformationProto,
} from '../../messages/index.js';
import {
  type DigestChallengeResponse,
  digestCredentials,
  respondToDigestChallenge,
  SaslError,
  type SecurityLayer,
} from '../../sasl/index.js';
import type { Credentials } from '../credentials.js';
import { protocols } from '../protocol.js';
import type { ClientSaslExchange } from './client-handshake.js';
import { KERBEROS_AUTH, SIMPLE_AUTH, TOKEN_AUTH, TOKEN_DIGEST_OPTIONS } from './negotiation.js';

/** A connection that a client has opened. */
export interface SaslLoginTarget {
  readonly host: string;
  readonly port: number;
  /** The numeric address of the server. */
  readonly address: string;
  readonly protocol: { readonly name: string };
  readonly user: string;
  readonly realUser?: string | undefined;
}

/** The servers of the protocols that are not only a namenode's. */
const SERVERS: Readonly<Record<string, readonly ServerKind[]>> = {
  'org.apache.hadoop.hdfs.qjournal.protocol.QJournalProtocol': ['journalnode'],
  [protocols.clientDatanode.name]: ['datanode'],
  [protocols.interDatanode.name]: ['datanode'],
  [protocols.reconfiguration.name]: ['namenode', 'datanode'],
};

const EMPTY = new Uint8Array(0);

/** The client's side of one SASL login with TOKEN or KERBEROS (SaslRpcClient). */
export class SaslClient implements ClientSaslExchange {
  readonly opening: RpcSaslProto = { state: SaslState.NEGOTIATE, auths: [] };
  result: ClientSaslExchange['result'];
  discardTicket: ClientSaslExchange['discardTicket'];
  private readonly credentials: Credentials;
  private readonly target: SaslLoginTarget;
  private readonly token: TokenProto | undefined;
  private context: GssContext | undefined;
  private isDisposed = false;
  /** Handles the next message of the chosen method. */
  private evaluate: ((message: RpcSaslProto) => Promise<RpcSaslProto | undefined>) | undefined;

  private constructor(credentials: Credentials, target: SaslLoginTarget, token: TokenProto | undefined) {
    this.credentials = credentials;
    this.target = target;
    this.token = token;
  }

  /** Returns null if the connection needs no login: the cluster is insecure, or TLS has authenticated both sides. */
  static begin(credentials: Credentials, target: SaslLoginTarget): SaslClient | null {
    if (credentials.certificate !== undefined) return null;
    const token = credentials.tokenFor([target.host, target.address], target.port);
    return token !== undefined || credentials.needsLogin ? new SaslClient(credentials, target, token) : null;
  }

  async receive(message: RpcSaslProto): Promise<RpcSaslProto | undefined> {
    this.discardTicket = undefined;
    if (this.evaluate !== undefined) return this.evaluate(message);
    if (message.state === SaslState.SUCCESS) return this.fallBack();
    expectState(message, SaslState.NEGOTIATE);
    const offered = ({ method, mechanism }: SaslAuth): SaslAuth | undefined =>
      message.auths.find((auth) => auth.method === method && auth.mechanism === mechanism);
    const [byToken, byKerberos] = [offered(TOKEN_AUTH), offered(KERBEROS_AUTH)];
    if (byToken !== undefined && this.token !== undefined) return this.useToken(byToken, this.token);
    const login = byKerberos && this.credentials.kerberos();
    if (byKerberos === undefined || login === undefined || isFailure(login)) {
      if (offered(SIMPLE_AUTH)) return this.fallBack({ state: SaslState.INITIATE, auths: [SIMPLE_AUTH] });
      const why = isFailure(login) ? login.message : byKerberos === undefined ? NO_TOKEN : NO_KERBEROS;
      const methods = message.auths.map(({ method }) => method).join(', ');
      throw refusalError('AccessControlException', `Client cannot authenticate via:[${methods}]. ${why}`);
    }
    const { host, address, protocol } = this.target;
    const server = { kinds: SERVERS[protocol.name] ?? ['namenode'], host, address };
    const service = await checkServerPrincipal(
      this.credentials.config,
      `${byKerberos.protocol}/${byKerberos.serverId}`,
      server,
    );
    if (isFailure(service)) throw new FailureError(service);
    if (this.isDisposed) throw new SaslError('the connection has ended');
    this.context = login.initiate(service, 'kerberos');
    this.discardTicket = () => login.discardTicket(service);
    return this.useKerberos(byKerberos, new GssSaslClient(this.context, this.credentials.qops), login.principal);
  }

  dispose(): void {
    this.isDisposed = true;
    this.context?.dispose();
  }

  /** A server that accepts unauthenticated clients could be an attacker who wants to downgrade the protection. */
  private fallBack(response?: RpcSaslProto): RpcSaslProto | undefined {
    const { needsLogin, config } = this.credentials;
    if (needsLogin && !config.get(kerberosOptions.fallbackToSimple)) {
      const text =
        'Server asks us to fall back to SIMPLE auth, but this client is configured to only allow secure connections. ' +
        `If that cluster is meant to be insecure, set ${kerberosOptions.fallbackToSimple.key}`;
      throw refusalError('AccessControlException', text);
    }
    this.succeed(null, { effectiveUser: this.target.user, realUser: this.target.realUser });
    return response;
  }

  private useToken({ challenge, ...auth }: SaslAuth, token: TokenProto): RpcSaslProto {
    const options = { ...TOKEN_DIGEST_OPTIONS, qops: this.credentials.qops };
    const responseTo = (bytes: Uint8Array): DigestChallengeResponse =>
      respondToDigestChallenge(bytes, digestCredentials(token), options);
    let response = challenge && responseTo(challenge);
    this.evaluate = async (message) => {
      expectState(message, response === undefined ? SaslState.CHALLENGE : SaslState.SUCCESS);
      // The token says who the user is.
      if (response !== undefined) return this.succeed(response.finish(message.token ?? EMPTY), undefined);
      response = responseTo(message.token ?? EMPTY);
      return { state: SaslState.RESPONSE, token: response.response, auths: [] };
    };
    return { state: SaslState.INITIATE, token: response?.response ?? EMPTY, auths: [auth] };
  }

  private async useKerberos(auth: SaslAuth, exchange: GssSaslClient, principal: string): Promise<RpcSaslProto> {
    const { user } = this.target;
    // Any other name makes the principal a proxy user.
    const effectiveUser = user === this.credentials.shortName(principal) ? principal : user;
    this.evaluate = async (message) => {
      const { layer } = exchange;
      expectState(message, layer === undefined ? SaslState.CHALLENGE : SaslState.SUCCESS);
      if (layer !== undefined) return this.succeed(layer, { effectiveUser });
      return { state: SaslState.RESPONSE, token: await exchange.evaluate(message.token), auths: [] };
    };
    return { state: SaslState.INITIATE, token: await exchange.evaluate(), auths: [auth] };
  }

  private succeed(layer: SecurityLayer | null, userInfo: UserInformationProto | undefined): undefined {
    this.result = { layer, userInfo };
  }
}

const NO_TOKEN =
  'There is no token for this server: set HADOOP_TOKEN_FILE_LOCATION to a file with one (administrators: RFS_TLS_DIRECTORY)';
const NO_KERBEROS = `${NO_TOKEN}, or set hadoop.security.authentication to kerberos and run kinit`;

/** A SUCCESS that comes too early would skip the server's proof. */
function expectState({ state }: RpcSaslProto, expected: number): void {
  if (state !== expected) throw new SaslError(`the server sent the SASL state ${state} instead of ${expected}`);
}
