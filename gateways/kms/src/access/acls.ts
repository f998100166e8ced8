import { ConfigError, loadConfig, readConfigFile, types, type XmlProperty } from '@rfs/base/config';
import { nodeDisk } from '@rfs/base/disk';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { UserGroupAccessList } from '@rfs/protocol/users';

/** What a user may do with any key (KMSACLs.Type). */
export type KmsPermission = (typeof PERMISSIONS)[number];
/** What a user may do with one key (KeyOpType). */
export type KeyPermission = (typeof KEY_PERMISSIONS)[number];

const PERMISSIONS = [
  ...['CREATE', 'DELETE', 'ROLLOVER', 'GET', 'GET_KEYS', 'GET_METADATA'],
  ...['SET_KEY_MATERIAL', 'GENERATE_EEK', 'DECRYPT_EEK'],
] as const;
const KEY_PERMISSIONS = ['MANAGEMENT', 'READ', 'GENERATE_EEK', 'DECRYPT_EEK'] as const;

const KNOWN_NAME = new RegExp(
  `^(hadoop\\.kms\\.(acl|blacklist)\\.(${PERMISSIONS.join('|')})|` +
    `(default|whitelist)\\.key\\.acl\\.(${KEY_PERMISSIONS.join('|')})|` +
    `key\\.acl\\.(?<key>.+)\\.(ALL|${KEY_PERMISSIONS.join('|')}))$`,
);

const ACCESS_LIST = types.accessListSetting();

export interface Caller {
  readonly user: string;
  readonly groups: readonly string[];
  /** The proxy user who acts as `user`. */
  readonly realUser?: string | undefined;
}

/** The user and group that the default ACLs refer to. */
export interface DefaultAclPrincipals {
  /** The user who runs the KMS. */
  readonly owner: string;
  /** dfs.permissions.superusergroup */
  readonly supergroup: string;
}

/**
 * The ACLs of kms-acls.xml. A call needs the permission for its operation, and that for its key. What the file does not
 * set is stricter than in Hadoop: only the owner manages keys, nobody reads them, and HDFS's superusers cannot decrypt.
 */
export class KmsAcls {
  private readonly lists: ReadonlyMap<string, UserGroupAccessList>;
  /** The keys that have their own ACLs. The default ACLs do not apply to these keys. */
  private readonly namedKeys = new Set<string>();

  /** Throws ConfigError for an unknown or repeated name, or a misleading list: such a blacklist would allow too much. */
  constructor(properties: readonly XmlProperty[], { owner, supergroup }: DefaultAclPrincipals) {
    const superusers = `${[...new Set([owner, 'hdfs'])]} ${supergroup}`;
    const texts = new Map<string, string>([
      ...(['CREATE', 'DELETE', 'ROLLOVER'] as const).map((name) => [`hadoop.kms.acl.${name}`, owner] as const),
      ...(['GET_KEYS', 'GET_METADATA', 'DECRYPT_EEK'] as const).map((name) => [`hadoop.kms.acl.${name}`, '*'] as const),
      ['hadoop.kms.acl.GENERATE_EEK', superusers],
      ['hadoop.kms.blacklist.DECRYPT_EEK', superusers],
      ['whitelist.key.acl.MANAGEMENT', owner],
      ['whitelist.key.acl.READ', superusers],
      ['whitelist.key.acl.GENERATE_EEK', superusers],
    ]);
    // As in Hadoop, a file with ACLs for keys allows nothing that it does not name.
    if (!properties.some(({ name }) => name.includes('key.acl.'))) {
      for (const name of KEY_PERMISSIONS) texts.set(`default.key.acl.${name}`, '*');
    }
    const config = loadConfig({}, { xml: properties });
    const seen = new Set<string>();
    for (const { name, source } of properties) {
      if (seen.has(`${source} ${name}`))
        throw ConfigError.ofSource(source, `${name} is set twice. Merge the two lists`);
      seen.add(`${source} ${name}`);
      const match = KNOWN_NAME.exec(name);
      if (match === null) throw ConfigError.ofSource(source, `${name} is not the name of an ACL of the KMS`);
      const value = config.raw(name);
      if (value === undefined) {
        // Hadoop ignores an empty value. It then has no blacklist or whitelist, so the default of rfs is removed.
        if (!name.startsWith('hadoop.kms.acl.')) texts.delete(name);
        continue;
      }
      if (ACCESS_LIST.parse(value) === undefined)
        throw new ConfigError([{ key: name, value, source, expected: `${ACCESS_LIST.expects} is expected` }]);
      if (match.groups?.key !== undefined) this.namedKeys.add(match.groups.key);
      texts.set(name, value);
    }
    this.lists = new Map([...texts].map(([name, text]) => [name, new UserGroupAccessList(text)]));
  }

  /** The name of the ACL that refuses the operation; undefined when it is allowed. */
  findRefusingAcl(caller: Caller, permission: KmsPermission): string | undefined {
    const [acl, blacklist] = [`hadoop.kms.acl.${permission}`, `hadoop.kms.blacklist.${permission}`];
    if (!this.has(acl, caller)) return acl;
    return this.has(blacklist, caller) ? blacklist : undefined;
  }

  /**
   * Like `findRefusingAcl`, for an operation on one key. `aclName` is the key's name, unless its attribute
   * key.acl.name overrides it.
   */
  refusingKey(caller: Caller, permission: KeyPermission, aclName: string): string | undefined {
    const acls = this.namedKeys.has(aclName)
      ? [`key.acl.${aclName}.${permission}`, `key.acl.${aclName}.ALL`]
      : [`default.key.acl.${permission}`];
    return [...acls, `whitelist.key.acl.${permission}`].some((name) => this.has(name, caller)) ? undefined : acls[0];
  }

  private has(name: string, { user, groups, realUser }: Caller): boolean {
    const list = this.lists.get(name);
    return list !== undefined && (list.names(user, realUser) || list.hasGroupOf(groups));
  }
}

const RELOAD_MS = 1000;

/**
 * Watches the ACL file. If the file becomes invalid or disappears, the last valid ACLs stay in effect. Throws
 * ConfigError.
 * @param isOptional without the file, the KMS starts with the defaults
 */
export function watchAclFile(
  path: string,
  isOptional: boolean,
  owners: DefaultAclPrincipals,
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
): { current(): KmsAcls; close(): void } {
  let isExpected = !isOptional;
  const read = (): readonly XmlProperty[] => {
    isExpected ||= nodeDisk.exists(path);
    return isExpected ? readConfigFile(path) : [];
  };
  const first = read();
  let acls = new KmsAcls(first, owners);
  /** The content or the problem that was seen last. */
  let seen = JSON.stringify(first);
  const reload = new PeriodicTask(clock, RELOAD_MS, () => {
    const before = seen;
    try {
      const properties = read();
      acls = new KmsAcls(properties, owners);
      seen = JSON.stringify(properties);
      if (seen !== before) log.info('the ACLs of the KMS have changed', { path });
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      seen = error.message;
      if (seen !== before)
        log.error('the ACLs of the KMS were not reloaded; the previous ACLs stay in effect', { reason: seen });
    }
  }).start();
  return { current: () => acls, close: () => reload.stop() };
}
