import type { ByteWriter } from '@rfs/base/bytes';
import { ByteReader } from '@rfs/base/bytes';
import type { AclEntry } from '@rfs/protocol/attributes';
import { AclScope } from '@rfs/protocol/attributes';

/**
 * The part of an access control list that is not in the mode: the access entries for users and groups, then all default
 * entries, sorted.
 */
export interface StoredAcl {
  readonly entries: readonly AclEntry[];
  /** False when there are only default entries. Then only the mode determines access. */
  readonly hasAccessEntries: boolean;
}

export const NO_ACL: StoredAcl = { entries: [], hasAccessEntries: false };

/** The maximum number of distinct ACLs that are cached in decoded form. Usually a whole tree inherits one ACL. */
const MAX_KNOWN = 1024;

/** Decodes ACL rows. The cache is keyed by the row's bytes, so it can never be stale. */
export class AclRowDecoder {
  private readonly known = new Map<string, StoredAcl>();
  private readonly reader = new ByteReader(new Uint8Array(0));

  decode(row: Uint8Array): StoredAcl {
    const bytes = Buffer.from(row.buffer, row.byteOffset, row.length).toString('latin1');
    const known = this.known.get(bytes);
    if (known !== undefined) return known;
    this.reader.reset(row);
    const acl = decodeStoredAcl(this.reader, row.length);
    if (this.known.size >= MAX_KNOWN) this.known.clear();
    this.known.set(bytes, acl);
    return acl;
  }
}

/** Reads an encoded list that ends at `end`. */
export function decodeStoredAcl(reader: ByteReader, end: number): StoredAcl {
  const entries: AclEntry[] = [];
  while (reader.offset < end) {
    const head = reader.uint8();
    const name = reader.utf8(reader.varint32());
    entries.push({ scope: head & 1, type: (head >> 1) & 3, access: (head >> 3) & 7, name });
  }
  return { entries, hasAccessEntries: entries[0]?.scope === AclScope.ACCESS };
}

/**
 * Encodes a row of the ACLS table. The names are in the row, and not in the table of owners and groups, which never
 * shrinks: any user can put any name into an ACL.
 */
export function encodeAcl(writer: ByteWriter, entries: readonly AclEntry[]): void {
  for (const { scope, type, access, name } of entries) {
    writer.uint8(scope | (type << 1) | (access << 3));
    writer.string(name);
  }
}
