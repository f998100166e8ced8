/** The extended attributes of a node: 'user.a' → value. */
export type ModelXAttrs = Map<string, string>;

/** A call that sets an attribute, or removes it if `flags` is 0. */
export interface ModelXAttrOperation {
  readonly key: string;
  readonly value: string;
  readonly flags: number;
  readonly limit: number;
}

const UNREADABLE = 'security.hdfs.unreadable.by.superuser';

export function modelAllowsXAttrName(superuser: boolean, key: string): boolean {
  return key.startsWith('user.') || (superuser && key.startsWith('trusted.')) || key === UNREADABLE;
}

/** The result of a change, if the caller is allowed to make it. */
export function changeModelXAttrs(xattrs: ModelXAttrs, step: ModelXAttrOperation, isFile: boolean): true | string {
  const { key, flags, limit } = step;
  const value = key === UNREADABLE ? '' : step.value;
  if (flags === 0) {
    if (key === UNREADABLE && xattrs.size > 0) return 'AccessControlException';
    return xattrs.delete(key) || 'IOException';
  }
  if ((flags & (xattrs.has(key) ? 2 : 1)) === 0) return 'IOException';
  const after = new Map(xattrs).set(key, value);
  if ([...after.keys()].filter((one) => !one.startsWith('security.')).length > limit) return 'IOException';
  if (key === UNREADABLE && !isFile) return 'IOException';
  xattrs.set(key, value);
  return true;
}
