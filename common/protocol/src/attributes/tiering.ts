import { XAttrProto_XAttrNamespaceProto as Namespace } from '../messages/index.js';
import { parseJsonXAttr } from './json.js';

/** A request to move the replicas at and below an inode to their storage types (XATTR_SATISFY_STORAGE_POLICY). */
export const SATISFY_STORAGE_POLICY_XATTR = { namespace: Namespace.USER, name: 'hdfs.sps' } as const;
/**
 * The attribute with a directory's tiering rule. The leader applies the rule as the superuser, so only superusers may
 * set it.
 */
export const TIERING_RULE_XATTR = { namespace: Namespace.TRUSTED, name: 'rfs.tiering' } as const;

/**
 * The directory for the copies that erasure coding conversions write. After the swap, a copy has the former blocks of
 * its file.
 */
export const EC_CONVERSIONS_DIRECTORY = '/system/conversions';

/**
 * The policies that the files below a directory get after they have been unmodified for `afterMs`. At least one policy
 * is set.
 */
export interface TieringRule {
  readonly afterMs: number;
  readonly storagePolicy?: string | undefined;
  readonly ecPolicy?: string | undefined;
}

/** The rule in the value of TIERING_RULE_XATTR, which is JSON; undefined for any other value. */
export function parseTieringRule(value: Uint8Array | undefined): TieringRule | undefined {
  const parsed = parseJsonXAttr(value);
  const { afterMs, storagePolicy, ecPolicy, ...rest } = parsed;
  const names = [storagePolicy, ecPolicy].filter((name) => name !== undefined);
  const isValid =
    Number.isSafeInteger(afterMs) &&
    (afterMs as number) >= 0 &&
    names.length > 0 &&
    names.every((name) => typeof name === 'string') &&
    Object.keys(rest).length === 0;
  return isValid ? (parsed as unknown as TieringRule) : undefined;
}
