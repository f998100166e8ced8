import { readFileSync } from 'node:fs';
import type { connect } from 'node:net';
import type { connect as connectSecurely } from 'node:tls';
import {
  type Config,
  ConfigError,
  credentialProviderOptions,
  type Option,
  userAndGroupOptions as options,
} from '@rfs/base/config';
import type { Failure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { connectTcp, connectTls } from '@rfs/base/network';
import { passwordOf, providedPassword, trustAnchors, trustedCertificatesOf } from '@rfs/base/tls';
import type { Entry } from 'ldapts';
import { failure } from '../exceptions/index.js';
import type { GroupLookup } from './group-lookup.js';
import { checkConfiguredFilters, type LdapEntry, LdapGroupSearch, type LdapSearch } from './ldap-search.js';

/** The longest delay of Node's timers. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

const PROVIDERS = credentialProviderOptions.credentialProviders;
/** Hadoop looks for it only in credential providers. */
const TRUST_STORE_PASSWORD_ALIAS = `${options.ldapTrustStore.key}.password`;

/** Reads the file that a setting names; undefined when it names none. Throws ConfigError. */
function readFileOf<T>(config: Config, setting: Option<string | undefined>, read: (file: Buffer) => T): T | undefined {
  const path = config.get(setting);
  try {
    return path === undefined ? undefined : read(readFileSync(path));
  } catch (error) {
    throw ConfigError.ofSource(`${path} (${setting.key})`, (error as Error).message);
  }
}

const passwordIn = (file: Buffer): string => String(file).trim();

/** Empty without a bind user. Throws ConfigError. */
function bindPassword(config: Config): string {
  const { ldapBindUser, ldapBindPassword, ldapBindPasswordFile } = options;
  if (!config.get(ldapBindUser)) return '';
  const alias = config.get(options.ldapBindPasswordAlias);
  const password =
    (alias && providedPassword(config, alias, PROVIDERS)) ||
    passwordOf(config, ldapBindPassword, PROVIDERS) ||
    readFileOf(config, ldapBindPasswordFile, passwordIn);
  if (password) return password;
  // Servers take a name without a password as an anonymous login (RFC 4513).
  throw ConfigError.ofSource(ldapBindUser.key, `its password is missing or empty; set ${ldapBindPasswordFile.key}`);
}

/** The file with the CAs of the LDAP servers. */
export function ldapTrustStore(config: Config) {
  const password = () =>
    providedPassword(config, TRUST_STORE_PASSWORD_ALIAS, PROVIDERS) ??
    readFileOf(config, options.ldapTrustStorePasswordFile, passwordIn);
  return { path: config.get(options.ldapTrustStore), password };
}

function trustedAuthorities(config: Config): string[] | undefined {
  if (config.get(options.ldapTrustStore) === undefined) return undefined;
  const password = ldapTrustStore(config).password();
  return readFileOf(config, options.ldapTrustStore, (file) => trustedCertificatesOf(file, password));
}

function entryOf({ dn, ...attributes }: Entry): LdapEntry {
  const values = Object.entries(attributes).map(
    ([name, value]) => [name.toLowerCase(), [value].flat().map(String)] as const,
  );
  return { dn, attributes: new Map(values) };
}

/**
 * Queries one server. Each lookup has its own connection, so that none can continue unauthenticated after a reconnect.
 */
async function request(config: Config, address: string, user: string): Promise<string[]> {
  const { Client } = await import('ldapts');
  const url = config.get(options.ldapSsl) ? address.replace(/^ldap:/i, 'ldaps:') : address;
  const ca = /^ldaps:/i.test(url) ? trustedAuthorities(config) : undefined;
  const client = new Client({
    url,
    connectTimeout: Math.min(MAX_TIMEOUT_MS, config.get(options.ldapConnectTimeoutMs)),
    timeout: Math.min(MAX_TIMEOUT_MS, config.get(options.ldapReadTimeoutMs)),
    createConnection: ((port: number, host: string) => connectTcp({ host, port })) as typeof connect,
    createSecureConnection: ((port: number, host: string) =>
      connectTls({ host, port }, ca === undefined ? {} : trustAnchors(ca))) as typeof connectSecurely,
  });
  const search: LdapSearch = async (base, filter, attributes) => {
    if (!client.isConnected) throw new Error('the server has closed the connection');
    const timeLimit = Math.ceil(config.get(options.ldapSearchTimeoutMs) / 1000);
    const { searchEntries } = await client.search(base, { filter, attributes, timeLimit, paged: { pageSize: 500 } });
    return searchEntries.map(entryOf);
  };
  try {
    await client.bind(config.get(options.ldapBindUser) ?? '', bindPassword(config));
    return await new LdapGroupSearch(config, search).groupsOf(user);
  } finally {
    await Promise.allSettled([client.unbind()]);
  }
}

/** The groups from LDAP servers (LdapGroupsMapping). Throws ConfigError if a filter or a file cannot be used. */
export function createLdapGroupLookup(config: Config, logger: Logger): GroupLookup {
  checkConfiguredFilters(config);
  bindPassword(config);
  trustedAuthorities(config);
  const urls = config.get(options.ldapUrls) ?? [];
  /** The server that responded last. */
  let preferred = 0;
  const lookUp = async (user: string): Promise<readonly string[] | Failure> => {
    const first = preferred;
    const problems = new Map<string, string>();
    for (let attempt = 0; attempt < Math.max(urls.length, config.get(options.ldapAttempts)); attempt++) {
      const index = (first + attempt) % urls.length;
      const url = urls[index] as string;
      try {
        const groups = await request(config, url, user);
        preferred = index;
        return groups;
      } catch (error) {
        problems.set(url, String(error));
      }
    }
    logger.warn('the LDAP group lookup for a user failed', { user, problems: Object.fromEntries(problems) });
    return failure(
      'IOException',
      `The groups of ${user} are unknown because the LDAP lookup failed. See the server's log for the cause`,
    );
  };
  return (user, done) => void lookUp(user).then(done);
}
