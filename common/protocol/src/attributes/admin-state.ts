import { XAttrProto_XAttrNamespaceProto as Namespace, type XAttrProto } from '../messages/index.js';

interface XAttr {
  readonly namespace: number;
  readonly name: string;
  readonly value?: Uint8Array | undefined;
}

/** What an operator requests for a datanode: `decommissioned`, or maintenance until this time (ms since 1970; null for no end). */
export type RequestedAdminState = 'decommissioned' | number | null;

/**
 * A table of administrative state. Each entry is one extended attribute of `/` in the system namespace, which only superusers can
 * see and change. So one command in the log sets or removes one entry, and concurrent changes cannot overwrite each other. As
 * attributes of `/`, the entries reach all nameservices and all backups.
 */
class AdminTable<Value> {
  private readonly prefix: string;
  private readonly parse: (text: string) => Value | undefined;

  constructor(prefix: string, parse: (text: string) => Value | undefined) {
    this.prefix = prefix;
    this.parse = parse;
  }

  /** The attribute of an entry. Without a value it names the entry for a removal. */
  xattr(key: string, value?: Value): XAttrProto {
    return {
      namespace: Namespace.SYSTEM,
      name: this.prefix + key,
      value: value === undefined ? undefined : Buffer.from(String(value)),
    };
  }

  has({ namespace, name }: XAttr): boolean {
    return namespace === Namespace.SYSTEM && name.startsWith(this.prefix);
  }

  /** The valid entries among the attributes of `/`, sorted by key. */
  entriesIn(xattrs: readonly XAttr[]): Map<string, Value> {
    const entries = xattrs.flatMap((xattr): [string, Value][] => {
      const value = this.has(xattr) ? this.parse(Buffer.from(xattr.value ?? []).toString()) : undefined;
      return value === undefined ? [] : [[xattr.name.slice(this.prefix.length), value]];
    });
    return new Map(entries.sort(([one], [other]) => (one < other ? -1 : 1)));
  }
}

const positive = (text: string): number | undefined => (/^[1-9]\d{0,14}$/.test(text) ? Number(text) : undefined);

/** The limit of each throttled user, in calls per second. */
export const USER_THROTTLE_TABLE = new AdminTable('rfs.throttle.', positive);

/** The requested admin states by datanode UUID, so that a state stays with a datanode whose address changes. */
export const DATANODE_ADMIN_STATE_TABLE = new AdminTable<RequestedAdminState>('rfs.datanode.', (text) => {
  if (text === 'decommissioned') return text;
  return text === 'null' ? null : positive(text);
});

/** The table that an attribute belongs to, if any. */
export function adminTableOfXAttr(xattr: XAttr): AdminTable<number> | AdminTable<RequestedAdminState> | undefined {
  return [USER_THROTTLE_TABLE, DATANODE_ADMIN_STATE_TABLE].find((table) => table.has(xattr));
}
