import type { Qop } from '../sasl/index.js';

/**
 * How a caller authenticated. The first three are those of UserGroupInformation.AuthenticationMethod. SIMPLE means no
 * authentication, and CERTIFICATE means that a cluster member asserted the user.
 */
export type AuthMethod = 'SIMPLE' | 'KERBEROS' | 'TOKEN' | 'CERTIFICATE' | 'OIDC';

/** The caller. It is determined once, at the endpoint that receives the call. */
export interface Identity {
  /** The short name of the user for whom the call runs. */
  readonly user: string;
  /** The user who authenticated, when they act for another user (a proxy user); otherwise undefined. */
  readonly realUser: string | undefined;
  /** How `realUser`, or else `user`, was authenticated. */
  readonly authMethod: AuthMethod;
  /**
   * The authenticated Kerberos principal, if it differs from the short name. Used only for the audit log and policies.
   */
  readonly principal?: string | undefined;
  /** The groups of `user` that an identity provider has asserted. Without them, the namenode looks the groups up. */
  readonly groups?: readonly string[] | undefined;
  /** The protection of the caller's connection, if their block tokens must name it (dfs.namenode.send.qop.enabled). */
  readonly qop?: Qop | undefined;
  /** The numeric address of the client's host. It influences where replicas are placed and the order of locations. */
  readonly clientAddress: string;
}
