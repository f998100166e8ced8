import type { Qop } from '../sasl/index.js';

/**
 * How a caller has proven who they are. The first three are those of UserGroupInformation.AuthenticationMethod. SIMPLE
 * means not at all, and CERTIFICATE that a member of the cluster has named the user.
 */
export type AuthMethod = 'SIMPLE' | 'KERBEROS' | 'TOKEN' | 'CERTIFICATE' | 'OIDC';

/** Who calls. It is decided once, where a call comes in. */
export interface Identity {
  /** The short name of the user for whom the call runs. */
  readonly user: string;
  /** The user who authenticated, when they act for another user (a proxy user); otherwise undefined. */
  readonly realUser: string | undefined;
  /** How `realUser`, or else `user`, was proven. */
  readonly authMethod: AuthMethod;
  /** The full name of who was proven, if it is not the short name: a Kerberos principal. Only for the audit log and policies. */
  readonly principal?: string | undefined;
  /** The groups of `user` that an identity provider has asserted. Without them, the namenode looks the groups up. */
  readonly groups?: readonly string[] | undefined;
  /** The protection of the caller's connection, if their block tokens must name it (dfs.namenode.send.qop.enabled). */
  readonly qop?: Qop | undefined;
  /** The numeric address of the client's host. It influences where replicas are placed and the order of locations. */
  readonly clientAddress: string;
}
