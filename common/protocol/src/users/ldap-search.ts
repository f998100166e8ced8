import { type Config, ConfigError, userAndGroupOptions as options } from '@rfs/base/config';
import { checkFilter, escapeFilterValue, standardFilter } from './ldap-filter.js';

/** An entry of a directory. The names of its attributes are in lower case. */
export interface LdapEntry {
  readonly dn: string;
  readonly attributes: ReadonlyMap<string, readonly string[]>;
}

/** Finds all entries below `base`. Rejects unless the result is complete. */
export type LdapSearch = (base: string, filter: string, attributes: string[]) => Promise<LdapEntry[]>;

const valuesOf = (entry: LdapEntry, attribute: string): readonly string[] =>
  entry.attributes.get(attribute.toLowerCase()) ?? [];

function required(entry: LdapEntry, attribute: string): string {
  const [value] = valuesOf(entry, attribute);
  if (value === undefined) throw new Error(`${entry.dn} has no attribute ${attribute}`);
  return value;
}

/** RFC 4514: a backslash precedes a special character, or a byte of UTF-8 in hex. */
const unescapeName = (value: string): string =>
  value.replace(
    /(?:\\[\da-f]{2})+|\\(.)/gi,
    (bytes, character) => character ?? Buffer.from(bytes.replaceAll('\\', ''), 'hex').toString(),
  );

const usesPosixGroups = (config: Config): boolean =>
  config.get(options.ldapGroupFilter).includes('posixGroup') &&
  config.get(options.ldapUserFilter).includes('posixAccount');

/** Throws ConfigError if no search can work with a filter of the settings. */
export function checkConfiguredFilters(config: Config): void {
  const groupArguments = config.get(options.ldapGroupFilterArguments);
  const groupValues = groupArguments ?? (usesPosixGroups(config) ? ['gid', 'uid'] : ['dn']);
  for (const [setting, values, isPart] of [
    [options.ldapUserFilter, ['user'], false],
    [options.ldapGroupFilter, groupValues, groupArguments === undefined],
  ] as const) {
    try {
      const filter = standardFilter(config.get(setting), values);
      checkFilter(isPart ? `(&${filter})` : filter);
    } catch (error) {
      throw ConfigError.ofSource(setting.key, (error as Error).message);
    }
  }
}

/** The searches that find the groups of a user (LdapGroupsMapping.doGetGroups). */
export class LdapGroupSearch {
  private readonly config: Config;
  private readonly search: LdapSearch;
  private readonly isPosix: boolean;

  constructor(config: Config, search: LdapSearch) {
    this.config = config;
    this.search = search;
    this.isPosix = usesPosixGroups(config);
  }

  /** None for an unknown user. Rejects when a search fails, or an entry lacks an attribute. */
  async groupsOf(name: string): Promise<string[]> {
    const { config } = this;
    const user = await this.findUser(name);
    if (user === undefined) return [];
    const levels = this.isPosix ? 0 : config.get(options.ldapHierarchyLevels);
    const listed = config.get(options.ldapHierarchyLevels) === 0 ? this.listedGroups(user) : undefined;
    if (listed !== undefined) return listed;
    const found = new Map<string, string>();
    for (let level = 0, filter = this.filterFor(user); level <= levels; level++) {
      const base = config.get(options.ldapGroupBase) ?? config.get(options.ldapBase) ?? '';
      const nameAttribute = config.get(options.ldapGroupNameAttribute);
      const groups = (await this.search(base, filter, [nameAttribute])).filter(({ dn }) => !found.has(dn));
      if (groups.length === 0) break;
      for (const group of groups) found.set(group.dn, required(group, nameAttribute));
      filter = this.containing(groups.map(({ dn }) => dn));
    }
    return [...new Set(found.values())];
  }

  private async findUser(name: string): Promise<LdapEntry | undefined> {
    const { config } = this;
    const attributes = [
      config.get(options.ldapPosixUidAttribute),
      config.get(options.ldapPosixGidAttribute),
      config.get(options.ldapMemberOfAttribute) ?? [],
      config.get(options.ldapGroupFilterArguments) ?? [],
    ].flat();
    const base = config.get(options.ldapUserBase) ?? config.get(options.ldapBase) ?? '';
    const users = await this.search(base, standardFilter(config.get(options.ldapUserFilter), [name]), attributes);
    // Hadoop takes the first, and so may give a user the groups of another.
    if (users.length > 1) throw new Error(`${options.ldapUserFilter.key} finds ${users.length} entries for one user`);
    return users[0];
  }

  /** The names in the user's own list of groups. Undefined when there is none, or it has names of another form. */
  private listedGroups(user: LdapEntry): string[] | undefined {
    const { config } = this;
    const names: string[] = [];
    for (const dn of valuesOf(user, config.get(options.ldapMemberOfAttribute) ?? '')) {
      const [, attribute, name] = /^([\w-]+)=((?:[^,+\\"]|\\.)+)(?:,|$)/.exec(dn) ?? [];
      const isName = attribute?.toLowerCase() === config.get(options.ldapGroupNameAttribute).toLowerCase();
      if (!isName || name === undefined) return undefined;
      names.push(unescapeName(name));
    }
    return names.length === 0 ? undefined : names;
  }

  /** The filter for the groups that have the user as a direct member. */
  private filterFor(user: LdapEntry): string {
    const { config } = this;
    const names = config.get(options.ldapGroupFilterArguments);
    if (names !== undefined) {
      return standardFilter(
        config.get(options.ldapGroupFilter),
        names.map((name) => (name.toLowerCase() === 'userdn' ? user.dn : required(user, name))),
      );
    }
    if (!this.isPosix) return this.containing([user.dn], [user.dn]);
    const gidAttribute = config.get(options.ldapPosixGidAttribute);
    const ids = [gidAttribute, config.get(options.ldapPosixUidAttribute)].map((name) => required(user, name));
    const [gid, uid] = ids.map(escapeFilterValue);
    return `(&${this.anyGroup(ids)}(|(${gidAttribute}=${gid})(${config.get(options.ldapMemberAttribute)}=${uid})))`;
  }

  /** As in Hadoop, {0} in it is the first value that the search is about. */
  private anyGroup(values?: readonly string[]): string {
    return standardFilter(this.config.get(options.ldapGroupFilter), values);
  }

  private containing(dns: readonly string[], values?: readonly string[]): string {
    const member = this.config.get(options.ldapMemberAttribute);
    return `(&${this.anyGroup(values)}(|${dns.map((dn) => `(${member}=${escapeFilterValue(dn)})`).join('')}))`;
  }
}
