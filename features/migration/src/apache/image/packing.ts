// An image has each name of a user, a group or an attribute once, in its string table. Inodes have the numbers of
// these names, packed into integers together with other bits.
import { MalformedBytes } from '@rfs/base/bytes';
import { type AclEntry, AclType } from '@rfs/protocol/attributes';
import { LayoutFeature, layoutSupports } from '@rfs/protocol/layout-versions';
import type { ImageString, ImageXAttr, StringsHeader } from '../../generated/image.js';

/** Each kind of name is numbered on its own (SerialNumberManager). */
const Kind = { USER: 1, GROUP: 2, XATTR: 3 } as const;
type Kind = (typeof Kind)[keyof typeof Kind];

/**
 * The number of high bits of a string table id that encode the kind. Layouts before -65 have none, and use one
 * numbering.
 */
const MASK_BITS = 3;
/** The number of a name has 24 bits. 0 means no name. */
const MAX_NUMBER = 0xffffff;

/** The halves of a packed permission: from the top, 24 bits of user, 24 of group and 16 of mode (PermissionStatusFormat). */
export interface PackedPermission {
  readonly low: number;
  readonly high: number;
}

export interface Permission {
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
}

/** An extended attribute. The namespace is that of XAttrNamespaceProto, and the name does not contain it. */
export interface NamedXAttr {
  readonly namespace: number;
  readonly name: string;
  readonly value: Uint8Array;
}

const NO_BYTES = new Uint8Array(0);

function tableId(kind: Kind, number: number, maskBits: number): number {
  return maskBits === 0 ? number : ((kind << (32 - maskBits)) | number) >>> 0;
}

/** The kind of name (user or group) in an ACL entry of this type; null for a type without names. */
function kindOfAcl(type: number): Kind | null {
  if (type === AclType.USER) return Kind.USER;
  return type === AclType.GROUP ? Kind.GROUP : null;
}

/** Unpacks with the string table of an image. Each method throws MalformedBytes for a name that the table lacks. */
export class StringTableUnpacker {
  private readonly maskBits: number;
  private readonly names = new Map<number, string>();

  constructor(header: StringsHeader, entries: Iterable<ImageString>) {
    this.maskBits = header.maskBits ?? 0;
    if (this.maskBits > MASK_BITS) throw new MalformedBytes(`the string table has ${this.maskBits} mask bits`);
    for (const { id = 0, str = '' } of entries) this.names.set(id, str);
  }

  permission({ low, high }: PackedPermission): Permission {
    return {
      owner: this.name(Kind.USER, high >>> 8),
      group: this.name(Kind.GROUP, ((high & 0xff) << 16) | (low >>> 16)),
      mode: low & 0xffff,
    };
  }

  /** From the bottom, 3 bits of access, 2 of type, 1 of scope and 24 of name (AclEntryStatusFormat). */
  aclEntry(packed: number): AclEntry {
    const type = (packed >>> 3) & 3;
    const kind = kindOfAcl(type);
    const name = kind === null ? '' : this.name(kind, (packed >>> 6) & MAX_NUMBER);
    return { scope: (packed >>> 5) & 1, type, access: packed & 7, name };
  }

  /** From the top, the 2 low bits of the namespace, 24 bits of name, and the namespace's third bit (XAttrFormat). */
  xattr({ name: packed, value = NO_BYTES }: ImageXAttr): NamedXAttr {
    const namespace = (packed >>> 30) | (((packed >>> 5) & 1) << 2);
    return { namespace, name: this.name(Kind.XATTR, (packed >>> 6) & MAX_NUMBER), value };
  }

  private name(kind: Kind, number: number): string {
    if (number === 0) return '';
    const name = this.names.get(tableId(kind, number, this.maskBits));
    if (name === undefined) throw new MalformedBytes(`the string table has no name ${number} of kind ${kind}`);
    return name;
  }
}

/** The reverse of StringTableUnpacker. It assigns numbers to names as it packs them, so the string table is written last. */
export class StringTablePacker {
  private readonly maskBits: number;
  private readonly numbers: Record<Kind, Map<string, number>>;

  constructor(layout: number) {
    const isExpanded = layoutSupports(layout, LayoutFeature.EXPANDED_STRING_TABLE);
    const shared = new Map<string, number>();
    this.maskBits = isExpanded ? MASK_BITS : 0;
    this.numbers = isExpanded ? { 1: shared, 2: new Map(), 3: new Map() } : { 1: shared, 2: shared, 3: shared };
  }

  permission({ owner, group, mode }: Permission): PackedPermission {
    const groupNumber = this.number(Kind.GROUP, group);
    return {
      low: ((groupNumber << 16) | mode) >>> 0,
      high: ((this.number(Kind.USER, owner) << 8) | (groupNumber >>> 16)) >>> 0,
    };
  }

  aclEntry({ scope, type, access, name }: AclEntry): number {
    const kind = kindOfAcl(type);
    const number = kind === null || name === '' ? 0 : this.number(kind, name);
    return (number << 6) | (scope << 5) | (type << 3) | access;
  }

  xattr({ namespace, name, value }: NamedXAttr): ImageXAttr {
    const packed = ((namespace & 3) << 30) | (this.number(Kind.XATTR, name) << 6) | ((namespace >>> 2) << 5);
    return { name: packed >>> 0, value };
  }

  /** The string table for all that was packed so far. */
  table(): { header: StringsHeader; entries: ImageString[] } {
    const { maskBits } = this;
    const entries = (maskBits === 0 ? [Kind.USER] : Object.values(Kind)).flatMap((kind) =>
      Array.from(this.numbers[kind], ([str, number]) => ({ id: tableId(kind, number, maskBits), str })),
    );
    return { header: { numEntry: entries.length, maskBits }, entries };
  }

  private number(kind: Kind, name: string): number {
    const numbers = this.numbers[kind];
    const known = numbers.get(name);
    if (known !== undefined) return known;
    if (numbers.size === MAX_NUMBER) throw new RangeError(`an image has room for ${MAX_NUMBER} names of one kind`);
    numbers.set(name, numbers.size + 1);
    return numbers.size;
  }
}
