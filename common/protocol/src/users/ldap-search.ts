import { type Config, userAndGroupOptions as options } from '@rfs/base/config';

/** An entry of a directory. The names of its attributes are in lower case. */
export interface LdapEntry {
  readonly dn: string;
  readonly attributes: ReadonlyMap<string, readonly string[]>;
}

/** Finds all entries below `base`. Rejects unless the result is complete. */
export type LdapSearch = (base: string, filter: string, attributes: string[]) => Promise<LdapEntry[]>;

/** RFC 4515: no value can change the meaning of its filter. */
const escaped = (value: string): string =>
  value.replace(/[\\*()\0]/g, (character) => `\\${character.charCodeAt(0).toString(16).padStart(2, '0')}`);

const filled = (filter: string, values: readonly string[]): string =>
  filter.replace(/\{(\d+)\}/g, (_, index) => escaped(values[Number(index)] ?? ''));

const valuesOf = (entry: LdapEntry, attribute: string): readonly string[] =>
  entry.attributes.get(attribute.toLowerCase()) ?? [];

function required(entry: LdapEntry, attribute: string): string {
  const [value] = valuesOf(entry, attribute);
  if (value === undefined) throw new Error(`${entry.dn} has no attribute ${attribute}`);
  return value;
}

/** The searches that find the groups of a user (LdapGroupsMapping.doGetGroups). */
export class LdapGroupSearch {
  private readonly config: Config;
  private readonly search: LdapSearch;
  private readonly isPosix: boolean;

  constructor(config: Config, search: LdapSearch) {
    this.config = config;
    this.search = search;
    this.isPosix =
      config.get(options.ldapGroupFilter).includes('posixGroup') &&
      config.get(options.ldapUserFilter).includes('posixAccount');
  }

  /** None for an unknown user. Rejects when a search fails, or an entry lacks an attribute. */
  async groupsOf(name: string): Promise<string[]> {
    const { config } = this;
    const user = await this.findUser(name);
    if (user === undefined) return [];
    const levels = this.isPosix ? 0 : config.get(options.ldapHierarchyLevels);
    const listed = levels === 0 ? this.listedGroups(user) : undefined;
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
    const users = await this.search(base, filled(config.get(options.ldapUserFilter), [name]), attributes);
    // Hadoop takes the first, and so may give a user the groups of another.
    if (users.length > 1) throw new Error(`${options.ldapUserFilter.key} finds ${users.length} entries for one user`);
    return users[0];
  }

  /** The names in the user's own list of groups. Undefined when there is none, or its names are not plain ones. */
  private listedGroups(user: LdapEntry): string[] | undefined {
    const { config } = this;
    const names: string[] = [];
    for (const dn of valuesOf(user, config.get(options.ldapMemberOfAttribute) ?? '')) {
      const [, attribute, name] = /^([\w-]+)=([^,+\\"]+)(?:,|$)/.exec(dn) ?? [];
      const isName = attribute?.toLowerCase() === config.get(options.ldapGroupNameAttribute).toLowerCase();
      if (!isName || name === undefined) return undefined;
      names.push(name);
    }
    return names.length === 0 ? undefined : names;
  }

  /** The filter for the groups that have the user as a direct member. */
  private filterFor(user: LdapEntry): string {
    const { config } = this;
    const groups = config.get(options.ldapGroupFilter);
    const names = config.get(options.ldapGroupFilterArguments);
    if (names !== undefined) {
      return filled(
        groups,
        names.map((name) => (name.toLowerCase() === 'userdn' ? user.dn : required(user, name))),
      );
    }
    if (!this.isPosix) return this.containing([user.dn]);
    const gidAttribute = config.get(options.ldapPosixGidAttribute);
    const gid = escaped(required(user, gidAttribute));
    const uid = escaped(required(user, config.get(options.ldapPosixUidAttribute)));
    return `(&${groups}(|(${gidAttribute}=${gid})(${config.get(options.ldapMemberAttribute)}=${uid})))`;
  }

  private containing(dns: readonly string[]): string {
    const member = this.config.get(options.ldapMemberAttribute);
    return `(&${this.config.get(options.ldapGroupFilter)}(|${dns.map((dn) => `(${member}=${escaped(dn)})`).join('')}))`;
  }
}
