import { type Failure, isFailure } from '@rfs/base/failure';
import { encodeTokenGroups, MAX_TOKEN_GROUP_BYTES } from '../../tokens/index.js';
import { type Claims, isEmailVerified, isGoogle, isOfEntra } from './dialects.js';
import { loginRefused } from './requests.js';

/** The settings that decide which user a token stands for. */
export interface ClaimRules {
  readonly issuer: URL;
  readonly userClaim: string;
  readonly groupsClaim: string | undefined;
  readonly userPattern: RegExp;
  /** False if the operator has set the pattern. It then also decides which addresses are user names. */
  readonly hasDefaultUserPattern: boolean;
}

/** A user as the provider knows them. `groups` is undefined when no claim is configured for them. */
export interface OidcUser {
  readonly user: string;
  readonly groups: readonly string[] | undefined;
}

/** ASCII only, so that no two addresses look alike, and without the `/` of a service's Kerberos principal. */
const ADDRESS = /^\w[\w.+'#-]*@[a-z\d-]+(\.[a-z\d-]+)+$/i;
/** The limit of a name in a delegation token. */
const MAX_USER_LENGTH = 160;
const MAX_GROUPS = 200;
const GROUP_NAME = /^[^\p{Cc},]{1,128}$/u;
const SEND_FEWER = 'Let the provider send only the groups of this application, or unset rfs.oidc.groups-claim';

/** True if UserInfo may have a claim that the token lacks. */
export function needsUserInfo(rules: ClaimRules, token: Claims): boolean {
  return !isOfEntra(token) && !(hasName(rules, token) && hasGroups(rules, token));
}

/**
 * The user of a verified token. The name and the groups each come from the token or else from `userInfo`, so that the
 * verification of one address never counts for another.
 */
export function userIn(rules: ClaimRules, token: Claims, userInfo = token): OidcUser | Failure {
  const user = nameIn(rules, hasName(rules, token) ? token : userInfo);
  if (isFailure(user)) return user;
  const { groupsClaim } = rules;
  if (groupsClaim === undefined) return { user, groups: undefined };
  const groups = groupsIn(hasGroups(rules, token) ? token : userInfo, groupsClaim, user);
  return isFailure(groups) ? groups : { user, groups };
}

function hasName({ userClaim }: ClaimRules, claims: Claims): boolean {
  const needed = userClaim === 'email' ? [userClaim, 'email_verified'] : [userClaim];
  return needed.every((name) => claimOf(claims, name) !== undefined);
}

function hasGroups({ groupsClaim }: ClaimRules, claims: Claims): boolean {
  return groupsClaim === undefined || claimOf(claims, groupsClaim) !== undefined || isOmitted(claims, groupsClaim);
}

/** The name is never shortened or changed. So different names stay different users, and no address is `hdfs`. */
function nameIn(
  { issuer, userClaim, userPattern, hasDefaultUserPattern }: ClaimRules,
  claims: Claims,
): string | Failure {
  const user = claimOf(claims, userClaim);
  if (typeof user !== 'string' || user.length > MAX_USER_LENGTH) {
    return loginRefused(
      `the claim ${userClaim} is missing, or is not a name of at most ${MAX_USER_LENGTH} characters; ` +
        'see rfs.oidc.user-claim and rfs.oidc.scopes',
    );
  }
  const admitsAddresses = hasDefaultUserPattern && !isGoogle(issuer);
  if (!userPattern.test(user) && !(admitsAddresses && ADDRESS.test(user))) {
    return loginRefused(
      `${JSON.stringify(user)} in the claim ${userClaim} is not a user name that ` +
        'dfs.webhdfs.user.provider.user.pattern admits',
    );
  }
  // Keycloak can make the address that a user enters their name, before it has verified the address.
  const isOwnEmail = user.toLowerCase() === String(claims.email).toLowerCase() && claims.email_verified !== undefined;
  if ((userClaim === 'email' || isOwnEmail) && !isEmailVerified(issuer, claims)) {
    return loginRefused(`the email ${user} is not verified`);
  }
  return user;
}

function groupsIn(claims: Claims, claim: string, user: string): string[] | Failure {
  if (isOmitted(claims, claim)) {
    return loginRefused(
      `the provider has left the claim ${claim} out of the token, usually because ${user} has too many groups. ${SEND_FEWER}`,
    );
  }
  // Keycloak sends paths. Only the root is removed, because /guests/admins is not /admins.
  const groups = [claimOf(claims, claim) ?? []]
    .flat()
    .map((name) => (typeof name === 'string' ? name.replace(/^\//, '') : ''));
  if (!groups.every((name) => GROUP_NAME.test(name))) {
    return loginRefused(`the claim ${claim} must have names of groups, of at most 128 characters and without commas`);
  }
  return groups;
}

/** Refuses a user whose groups would not fit into a delegation token. */
export function withinGroupLimits(found: OidcUser): OidcUser | Failure {
  const { user, groups = [] } = found;
  if (groups.length <= MAX_GROUPS && encodeTokenGroups(groups).length <= MAX_TOKEN_GROUP_BYTES) return found;
  return loginRefused(
    `${user} has more than ${MAX_GROUPS} groups, or their names take more than ${MAX_TOKEN_GROUP_BYTES} bytes. ${SEND_FEWER}`,
  );
}

/** A claim by its name, or else by a path with dots. */
function claimOf(claims: Claims, name: string): unknown {
  const member = (from: unknown, key: string): unknown =>
    typeof from === 'object' && from !== null && Object.hasOwn(from, key) ? Reflect.get(from, key) : undefined;
  return member(claims, name) ?? name.split('.').reduce(member, claims);
}

/**
 * True if the token says that a claim exists elsewhere: as an aggregated or distributed claim (OpenID Connect Core
 * 5.6.2), or by Entra ID's `hasgroups`. Entra ID names the claim `groups` even if it would have sent them as `roles`.
 */
function isOmitted(claims: Claims, name: string): boolean {
  const elsewhere = Object.keys(claimOf(claims, '_claim_names') ?? {});
  if (elsewhere.some((each) => name === each || name.startsWith(`${each}.`))) return true;
  const lacksGroups = elsewhere.includes('groups') || String(claimOf(claims, 'hasgroups')) === 'true';
  return lacksGroups && (name === 'groups' || claimOf(claims, name) === undefined);
}
