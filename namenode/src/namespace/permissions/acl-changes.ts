import type { Failure } from '@rfs/base/failure';
import { type AclEntry, AclScope, AclType, aclEntriesInScope, formatAclEntry } from '@rfs/protocol/attributes';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import { Access } from './access.js';
import { compareAclEntries, MAX_ACL_ENTRIES } from './acl.js';

/** The changed list, or the reason why it cannot be changed (AclException). */
export type AclChangeResult = AclEntry[] | Failure<ExceptionCode>;

const REQUIRED = [AclType.USER, AclType.GROUP, AclType.OTHER];

/** The state of the access entries, or of the default entries, while a list is being built. */
class Scope {
  /** The change adds, replaces or removes an entry of this scope. */
  changed = false;
  /** The change adds, replaces or removes the mask. */
  maskChanged = false;
  mask: AclEntry | undefined;
}

/** Builds a list from the remaining old entries and the requested ones (AclTransformation). */
class AclBuilder {
  private readonly entries: AclEntry[] = [];
  private readonly scopes = [new Scope(), new Scope()];

  isChanged(scope: number): boolean {
    return this.of(scope).changed;
  }

  keep(entry: AclEntry): void {
    if (entry.type === AclType.MASK) this.of(entry.scope).mask = entry;
    else this.entries.push(entry);
  }

  set(entry: AclEntry): void {
    this.touch(entry);
    this.keep(entry);
  }

  /** The entry will not be in the list. The mask must be calculated again. */
  remove(entry: AclEntry): void {
    this.touch(entry);
  }

  finish(): AclChangeResult {
    this.addRequiredDefaults();
    return this.addMasks() ?? validated(this.entries);
  }

  private touch({ scope, type }: AclEntry): void {
    const at = this.of(scope);
    at.changed = true;
    if (type === AclType.MASK) at.maskChanged = true;
  }

  private of(scope: number): Scope {
    return this.scopes[scope] as Scope;
  }

  /**
   * If the default entries for owner, group and others are missing, they are copied from the access entries
   * (copyDefaultsIfNeeded).
   */
  private addRequiredDefaults(): void {
    const { entries } = this;
    if (!entries.some(({ scope }) => scope === AclScope.DEFAULT)) return;
    for (const type of REQUIRED) {
      const find = (scope: number) =>
        entries.find((entry) => entry.scope === scope && entry.type === type && entry.name === '');
      const access = find(AclScope.ACCESS);
      if (access !== undefined && find(AclScope.DEFAULT) === undefined) {
        entries.push({ ...access, scope: AclScope.DEFAULT });
      }
    }
  }

  /** If no mask was given, the mask is the union of the entries that it limits (calculateMasks). */
  private addMasks(): Failure<ExceptionCode> | undefined {
    for (const scope of [AclScope.ACCESS, AclScope.DEFAULT]) {
      const entries = aclEntriesInScope(this.entries, scope);
      if (entries.length === 0) continue;
      const { mask, maskChanged, changed } = this.of(scope);
      const needed = entries.some(({ name }) => name !== '');
      if (mask === undefined && needed && maskChanged) {
        return failure('AclException', 'Invalid ACL: mask is required and cannot be deleted.');
      }
      if (mask !== undefined && (!changed || maskChanged)) this.entries.push(mask);
      else if (needed || mask !== undefined) {
        const masked = entries.filter(({ type, name }) => type === AclType.GROUP || name !== '');
        const access = masked.reduce((union, entry) => union | entry.access, Access.NONE as number);
        this.entries.push({ scope, type: AclType.MASK, access, name: '' });
      }
    }
    return undefined;
  }
}

/** Adds the entries of `requested`. They replace entries with the same scope, type and name. */
export function mergeAcl(existing: readonly AclEntry[], requested: readonly AclEntry[]): AclChangeResult {
  const refusal = checkCounts(requested);
  if (refusal !== undefined) return refusal;
  const builder = new AclBuilder();
  for (const entry of existing) {
    const replaced = findSame(requested, entry);
    if (replaced === undefined) builder.keep(entry);
    else builder.set(replaced);
  }
  for (const entry of inOrder(requested)) if (findSame(existing, entry) === undefined) builder.set(entry);
  return builder.finish();
}

/** Removes the entries that have the same scope, type and name as one of `requested`. */
export function removeFromAcl(existing: readonly AclEntry[], requested: readonly AclEntry[]): AclChangeResult {
  const refusal = checkCounts(requested);
  if (refusal !== undefined) return refusal;
  const builder = new AclBuilder();
  for (const entry of existing) {
    if (findSame(requested, entry) === undefined) builder.keep(entry);
    else builder.remove(entry);
  }
  return builder.finish();
}

/** Replaces all entries of the scopes that occur in `requested`. Other scopes are not changed. */
export function replaceAcl(existing: readonly AclEntry[], requested: readonly AclEntry[]): AclChangeResult {
  const refusal = checkCounts(requested);
  if (refusal !== undefined) return refusal;
  const builder = new AclBuilder();
  for (const entry of inOrder(requested)) builder.set(entry);
  for (const entry of existing) if (!builder.isChanged(entry.scope)) builder.keep(entry);
  return builder.finish();
}

/** There may be several masks if all but one have a name. Then the last one in HDFS's order counts. */
function inOrder(requested: readonly AclEntry[]): AclEntry[] {
  return [...requested].sort(compareAclEntries);
}

function findSame(entries: readonly AclEntry[], wanted: AclEntry): AclEntry | undefined {
  return entries.find((entry) => compareAclEntries(entry, wanted) === 0);
}

function validated(entries: AclEntry[]): AclChangeResult {
  entries.sort(compareAclEntries);
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i] as AclEntry;
    if (i > 0 && compareAclEntries(entries[i - 1] as AclEntry, entry) === 0) {
      return failure('AclException', 'Invalid ACL: multiple entries with same scope, type and name.');
    }
    if (entry.name !== '' && (entry.type === AclType.MASK || entry.type === AclType.OTHER)) {
      return failure('AclException', `Invalid ACL: this entry type must not have a name: ${formatAclEntry(entry)}.`);
    }
  }
  return checkCounts(entries) ?? checkRequired(entries) ?? entries;
}

function checkCounts(entries: readonly AclEntry[]): Failure<ExceptionCode> | undefined {
  for (const scope of [AclScope.ACCESS, AclScope.DEFAULT]) {
    const { length } = aclEntriesInScope(entries, scope);
    if (length <= MAX_ACL_ENTRIES) continue;
    const kind = scope === AclScope.ACCESS ? 'access' : 'default';
    const text = `Invalid ACL: ACL has ${length} ${kind} entries, which exceeds maximum of ${MAX_ACL_ENTRIES}.`;
    return failure('AclException', text);
  }
  return undefined;
}

function checkRequired(entries: readonly AclEntry[]): Failure<ExceptionCode> | undefined {
  const lacks = (scope: number): boolean =>
    REQUIRED.some((type) => findSame(entries, { scope, type, access: Access.NONE, name: '' }) === undefined);
  const hasDefaults = entries.some(({ scope }) => scope === AclScope.DEFAULT);
  if (lacks(AclScope.ACCESS)) {
    return failure('AclException', 'Invalid ACL: the user, group and other entries are required.');
  }
  if (hasDefaults && lacks(AclScope.DEFAULT)) {
    return failure('AclException', 'Invalid default ACL: the user, group and other entries are required.');
  }
  return undefined;
}
