import {
  type Config,
  ConfigError,
  clientOptions,
  isSecure,
  kerberosOptions as options,
  securityOptions,
} from '@rfs/base/config';
import { isFailure } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import { type CertificateWatcher, requireValidClusterCertificate } from '@rfs/base/tls';
import type { HdfsFailure } from '../exceptions/index.js';
import {
  type AuthToLocal,
  authToLocalFrom,
  type DaemonKind,
  daemonKeytab,
  type KerberosLogin,
  loginFromKeytab,
  loginFromTicketCache,
  usesKerberos,
} from '../kerberos/index.js';
import type { TokenProto } from '../messages/index.js';
import { QOP_OF_PROTECTION, type Qop } from '../sasl/index.js';
import {
  DELEGATION_TOKEN_KIND,
  type DelegationTokenIdentifier,
  decodeDelegationTokenIdentifier,
  readTokenFile,
} from '../tokens/index.js';

/** The credentials with which a process can authenticate. */
export interface CredentialSources {
  readonly tokens?: readonly TokenProto[];
  /** A token that is presented to any server, regardless of its service. */
  readonly onlyToken?: TokenProto;
  /** The credentials of the daemon that was given `onlyToken`. */
  readonly holder?: Credentials;
  readonly certificate?: CertificateWatcher | undefined;
  readonly kerberos?: (() => KerberosLogin | HdfsFailure) | undefined;
}

/**
 * A process's credentials, and the protection that it requires of servers (UserGroupInformation). A client uses the
 * first of these that it has: the cluster's certificate, a token for the server, a Kerberos ticket.
 */
export class Credentials {
  /** The configuration with the principals of the servers. */
  readonly config: Config;
  readonly tokens: readonly TokenProto[];
  readonly certificate: CertificateWatcher | undefined;
  /** The qualities of protection that calls may have. */
  readonly qops: readonly Qop[];
  /** True when a server must not be used without a login. */
  readonly needsLogin: boolean;
  private readonly proofs: CredentialSources;
  private authToLocal: AuthToLocal | undefined;

  constructor(config: Config, proofs: CredentialSources) {
    this.config = config;
    this.proofs = proofs;
    this.tokens = proofs.onlyToken === undefined ? (proofs.tokens ?? []) : [proofs.onlyToken];
    this.certificate = proofs.certificate;
    this.qops = rpcQops(config);
    this.needsLogin = isSecure(config) || !this.qops.includes('auth');
  }

  /**
   * The credentials of a command: token files, or else rfs.tls.directory, and Kerberos. A token takes
   * precedence, so that the command has the rights of the token's owner even in a shell with the cluster's certificate.
   * Throws ConfigError and StartRefused.
   */
  static ofClient(config: Config): Credentials {
    // Hadoop's client reads these variables (UserGroupInformation.LoginParams).
    const principal = config.variable('KRB5PRINCIPAL');
    const keytab = usesKerberos(config) ? config.variable('KRB5KEYTAB') : undefined;
    let login: KerberosLogin | HdfsFailure | undefined;
    if (keytab !== undefined) {
      if (principal === undefined)
        throw ConfigError.ofSource('environment variable KRB5KEYTAB', 'set KRB5PRINCIPAL too');
      login = loginFromKeytab(principal, keytab);
    }
    const kerberos = (): KerberosLogin | HdfsFailure => {
      if (login === undefined || isFailure(login)) login = loginFromTicketCache(principal);
      return login;
    };
    const tokens = tokensOf(config);
    return new Credentials(config, {
      tokens,
      certificate: config.get(options.tokenFiles)?.length ? undefined : configuredClusterCertificate(config),
      kerberos: usesKerberos(config) ? kerberos : undefined,
    });
  }

  /** The credentials of a daemon on `host`: its keytab and rfs.tls.directory. Throws StartRefused. */
  static ofDaemon(
    config: Config,
    kind: DaemonKind,
    host: string,
    certificate: CertificateWatcher | undefined,
  ): Credentials {
    const keytab = usesKerberos(config) ? daemonKeytab(config, kind, host) : undefined;
    return keytab === undefined
      ? new Credentials(config, { certificate })
      : Credentials.ofKeytab(config, keytab.principal, keytab.path, certificate);
  }

  /** The credentials of a program that logs in from a keytab. Throws StartRefused. */
  static ofKeytab(config: Config, principal: string, keytab: string, certificate?: CertificateWatcher): Credentials {
    const login = loginFromKeytab(principal, keytab);
    return new Credentials(config, { certificate, kerberos: () => login });
  }

  /**
   * Credentials with the same requirements, but with only this token. Used for calls on behalf of the token's owner.
   */
  withToken(token: TokenProto): Credentials {
    return new Credentials(this.config, { onlyToken: token, holder: this });
  }

  /** For credentials from `withToken`, the daemon's own credentials. A KMS may not recognize the token. */
  get holder(): Credentials | undefined {
    return this.proofs.holder;
  }

  /** The Kerberos login, or why there is none; undefined when Kerberos is not used. */
  kerberos(): KerberosLogin | HdfsFailure | undefined {
    return this.proofs.kerberos?.();
  }

  /** The user of the first token, or else of the Kerberos principal; undefined without either. */
  get user(): string | undefined {
    const token = this.tokens.find(({ kind }) => kind === DELEGATION_TOKEN_KIND);
    const content = token && decodeDelegationTokenIdentifier(token);
    if (content !== undefined) return isFailure(content) ? undefined : this.userOf(content);
    const login = this.kerberos();
    return login === undefined || isFailure(login) ? undefined : this.shortName(login.principal);
  }

  /** The user whom a delegation token stands for. It does not verify the token. */
  userOf({ owner, ownerIsPrincipal }: DelegationTokenIdentifier): string {
    return ownerIsPrincipal ? this.shortName(owner) : owner;
  }

  /**
   * The user name of a principal. If no rule matches, the full principal is returned, so that it is never mistaken for
   * another user.
   */
  shortName(principal: string): string {
    // A client with only a token does not need the Kerberos library, which the rules would load.
    if (!/[/@]/.test(principal)) return principal;
    this.authToLocal ??= authToLocalFrom(this.config);
    const name = this.authToLocal(principal);
    return isFailure(name) ? principal : name;
  }

  /**
   * The token for the server that has one of the names in `hosts` (DelegationTokenSelector). A token of a nameservice is
   * for each of its namenodes.
   */
  tokenFor(hosts: readonly string[], port: number): TokenProto | undefined {
    const isFor = (service: string): boolean =>
      service.startsWith(NAMESERVICE_PREFIX)
        ? this.namenodesOf(service.slice(NAMESERVICE_PREFIX.length)).some(
            (at) => at?.port === port && hosts.includes(at.host),
          )
        : hosts.some((host) => service === `${host}:${port}` || service === `[${host}]:${port}`);
    return (
      this.proofs.onlyToken ?? this.tokens.find(({ kind, service }) => kind === DELEGATION_TOKEN_KIND && isFor(service))
    );
  }

  private namenodesOf(nameservice: string) {
    const { config } = this;
    const ids = config.suffixed(clientOptions.namenodeIds, nameservice) ?? [];
    const members = ids.map((id) => config.suffixed(clientOptions.namenodeRpcAddress, nameservice, id));
    return [...members, config.suffixed(clientOptions.namenodeRpcAddress, nameservice)];
  }
}

const NAMESERVICE_PREFIX = 'ha-hdfs:';

/** The qualities of protection in hadoop.rpc.protection. */
export function rpcQops(config: Config): Qop[] {
  return config.get(options.rpcProtection).map((name) => QOP_OF_PROTECTION[name]);
}

/** The certificate in rfs.tls.directory, if that is set. Throws StartRefused. */
function configuredClusterCertificate(config: Config): CertificateWatcher | undefined {
  const directory = config.get(securityOptions.tlsDirectory);
  return directory === undefined ? undefined : requireValidClusterCertificate(directory, systemClock.nowMs());
}

function tokensOf(config: Config): TokenProto[] {
  return (config.get(options.tokenFiles) ?? []).flatMap((path) => {
    const tokens = readTokenFile(path);
    if (isFailure(tokens)) throw ConfigError.ofSource(config.sourceOf(options.tokenFiles), tokens.message);
    return tokens;
  });
}
