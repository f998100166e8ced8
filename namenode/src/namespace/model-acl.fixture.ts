import { AclChange, type LoggedAclEntry } from '../generated/command.js';

/**
 * The permissions by "scope/type/name"; 'access/user/' is the owner. It contains everything, including what is also in
 * the mode.
 */
export type ModelAcl = Map<string, number>;

const TYPES = ['user', 'group', 'mask', 'other'];
const SCOPES = ['access', 'default'];

const keyOf = ({ scope, type, name = '' }: LoggedAclEntry): string => `${SCOPES[scope]}/${TYPES[type]}/${name}`;
const isNamed = (key: string): boolean => !key.endsWith('/');

export function modelAclFromMode(mode: number): ModelAcl {
  return new Map([
    ['access/user/', (mode >> 6) & 7],
    ['access/group/', (mode >> 3) & 7],
    ['access/other/', mode & 7],
  ]);
}

/** The nine bits of a mode. The group's bits are the mask if there is one. */
export function modeFromModelAcl(acl: ModelAcl): number {
  const of = (type: string): number => acl.get(`access/${type}/`) ?? 0;
  return (of('user') << 6) | ((acl.get('access/mask/') ?? of('group')) << 3) | of('other');
}

export function modelAclWithMode(acl: ModelAcl, mode: number): ModelAcl {
  const changed = new Map(acl);
  changed.set('access/user/', (mode >> 6) & 7);
  changed.set(acl.has('access/mask/') ? 'access/mask/' : 'access/group/', (mode >> 3) & 7);
  return changed.set('access/other/', mode & 7);
}

/** The list after the change; undefined when HDFS refuses it. */
export function changeModelAcl(
  existing: ModelAcl,
  change: AclChange,
  requested: readonly LoggedAclEntry[],
  isDirectory: boolean,
): ModelAcl | undefined {
  const replaces = change === AclChange.REPLACE;
  if (change === AclChange.REMOVE || (replaces && requested.length === 0)) {
    return new Map([...existing].filter(([key]) => /^access\/(user|group|other)\/$/.test(key)));
  }
  if (change === AclChange.REMOVE_DEFAULT) return only(existing, 'access');
  const result: ModelAcl = new Map();
  for (const scope of SCOPES) {
    const entries = requested.filter((entry) => SCOPES[entry.scope] === scope);
    const part = changeScope(only(existing, scope), change, entries, `${scope}/mask/`);
    for (const [key, access] of part) result.set(key, access);
  }
  if (only(result, 'default').size > 0) {
    for (const type of ['user', 'group', 'other']) {
      const access = result.get(`access/${type}/`);
      if (access !== undefined && !result.has(`default/${type}/`)) result.set(`default/${type}/`, access);
    }
  }
  for (const scope of SCOPES) if (!settleMask(result, existing, scope, change, requested)) return undefined;
  const needed = [...result.keys()].some((key) => key.startsWith('default')) ? SCOPES : ['access'];
  if (needed.some((scope) => ['user', 'group', 'other'].some((type) => !result.has(`${scope}/${type}/`)))) {
    return undefined;
  }
  return !isDirectory && needed.length > 1 ? undefined : result;
}

function only(acl: ModelAcl, scope: string): ModelAcl {
  return new Map([...acl].filter(([key]) => key.startsWith(scope)));
}

function changeScope(
  existing: ModelAcl,
  change: AclChange,
  requested: readonly LoggedAclEntry[],
  mask: string,
): ModelAcl {
  const result = change === AclChange.REPLACE && requested.length > 0 ? new Map<string, number>() : new Map(existing);
  result.delete(mask);
  for (const entry of requested) {
    if (change === AclChange.REMOVE_ENTRIES) result.delete(keyOf(entry));
    else if (keyOf(entry) !== mask) result.set(keyOf(entry), entry.access);
  }
  return result;
}

/** Returns false when a mask was removed that is still needed. */
function settleMask(
  result: ModelAcl,
  existing: ModelAcl,
  scope: string,
  change: AclChange,
  requested: readonly LoggedAclEntry[],
): boolean {
  const mask = `${scope}/mask/`;
  const entries = only(result, scope);
  if (entries.size === 0) return true;
  const touching = requested.filter((entry) => SCOPES[entry.scope] === scope);
  const removes = change === AclChange.REMOVE_ENTRIES;
  const touched = removes ? touching.some((entry) => existing.has(keyOf(entry))) : touching.length > 0;
  const given = touching.find((entry) => keyOf(entry) === mask);
  const named = [...entries.keys()].some(isNamed);
  const before = existing.get(mask);
  if (given !== undefined && !removes) result.set(mask, given.access);
  else if (given !== undefined && before !== undefined) return !named;
  else if (!touched && before !== undefined) result.set(mask, before);
  else if (named || (before !== undefined && change !== AclChange.REPLACE)) {
    let union = 0;
    for (const [key, access] of entries) if (isNamed(key) || key === `${scope}/group/`) union |= access;
    result.set(mask, union);
  }
  return true;
}

/** The list of a new inode in a directory with this list; undefined when nothing is inherited. */
export function inheritModelAcl(parent: ModelAcl, mode: number, isDirectory: boolean): ModelAcl | undefined {
  const defaults = only(parent, 'default');
  if (defaults.size === 0) return undefined;
  const child: ModelAcl = isDirectory ? new Map(defaults) : new Map();
  for (const [key, access] of defaults) child.set(key.replace('default', 'access'), access);
  const bound = (type: string, bits: number): void => {
    const key = `access/${type}/`;
    child.set(key, (child.get(key) as number) & bits);
  };
  bound('user', mode >> 6);
  bound(child.has('access/mask/') ? 'mask' : 'group', mode >> 3);
  bound('other', mode);
  return child;
}

/** POSIX 1003.1e: first the owner's entry, then the user's entry, then those of their groups, then others. */
export function modelAclAllows(
  acl: ModelAcl,
  who: { readonly user: string; readonly groups: readonly string[] },
  node: { readonly owner: string; readonly group: string },
  access: number,
): boolean {
  const grants = (bits: number): boolean => (bits & access) === access;
  if (node.owner === who.user) return grants(acl.get('access/user/') as number);
  const mask = acl.get('access/mask/') ?? 7;
  const mine = acl.get(`access/user/${who.user}`);
  if (mine !== undefined) return grants(mine & mask);
  const groups = who.groups.map((group) => acl.get(`access/group/${group}`));
  if (who.groups.includes(node.group)) groups.push(acl.get('access/group/'));
  const found = groups.filter((bits) => bits !== undefined);
  if (found.length > 0) return found.some((bits) => grants(bits & mask));
  return grants(acl.get('access/other/') as number);
}

/** The entries that are not in the mode, as HDFS lists them, in any order. */
export function listModelAclEntries(acl: ModelAcl): string[] {
  const extended = acl.has('access/mask/');
  return [...acl]
    .filter(([key]) => key.startsWith('default') || (extended && !/^access\/(user|mask|other)\/$/.test(key)))
    .map(([key, access]) => `${key}=${access}`)
    .sort();
}
