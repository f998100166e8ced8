import { isUtf8 } from 'node:buffer';
import {
  formatInodeAcl,
  formatPermissionMode,
  type Inode,
  readableXAttrs,
  storagePolicyById,
} from '@rfs/namenode/namespace';
import { encodeXAttrValue, formatXAttrName } from '@rfs/protocol/attributes';
import { DictionaryColumn, NumberColumn, TextColumn } from '../formats/column.js';
import { defineColumn, type TableSource } from './table.js';

/** The columns that files and directories have in common. */
export class CommonInodeColumns {
  readonly path = new TextColumn(defineColumn('path', 'text'));
  readonly parent = new DictionaryColumn(defineColumn('parent', 'word', true));
  readonly name = new TextColumn(defineColumn('name', 'text'));
  readonly depth = new NumberColumn(defineColumn('depth', 'integer'));
  readonly owner = new DictionaryColumn(defineColumn('owner', 'word'));
  readonly group = new DictionaryColumn(defineColumn('group', 'word'));
  readonly mode = new DictionaryColumn(defineColumn('mode', 'word'));
  readonly modified = new NumberColumn(defineColumn('modified', 'time'));
  readonly policy = new DictionaryColumn(defineColumn('storage_policy', 'word'));
  readonly acl = new DictionaryColumn(defineColumn('acl', 'word', true));
  readonly attributes = new DictionaryColumn(defineColumn('attributes', 'word', true));
  readonly id = new NumberColumn(defineColumn('id', 'long'));
  private readonly source: TableSource;
  private readonly modes = new Map<number, string>();
  private lastPolicy = -1;
  private lastPolicyName = '';

  constructor(source: TableSource) {
    this.source = source;
  }

  add(inode: Inode): void {
    const { tree, caller, walk } = this.source;
    this.path.add(walk.bytes, 0, walk.end);
    this.parent.add(walk.parent);
    this.name.add(walk.bytes, walk.nameAt, walk.end);
    this.depth.add(walk.depth);
    this.owner.add(tree.names.text(inode.owner));
    this.group.add(tree.names.text(inode.group));
    this.mode.add(this.formatMode(inode.mode));
    this.modified.add(tree.federation?.timeOf(inode) ?? inode.mtimeMs);
    this.policy.add(this.policyOf(walk.policy));
    this.acl.add(formatInodeAcl(tree, inode));
    this.attributes.add(xattrsText(readableXAttrs(tree, caller, inode)));
    this.id.add(inode.id);
  }

  private policyOf(id: number): string {
    if (id !== this.lastPolicy) {
      this.lastPolicy = id;
      this.lastPolicyName = storagePolicyById(id, this.source.defaultPolicy).name;
    }
    return this.lastPolicyName;
  }

  private formatMode(mode: number): string {
    let text = this.modes.get(mode);
    if (text === undefined) {
      text = formatPermissionMode(mode);
      this.modes.set(mode, text);
    }
    return text;
  }
}

function xattrsText(xattrs: ReturnType<typeof readableXAttrs>): string | null {
  return xattrs.length === 0 ? null : JSON.stringify(Object.fromEntries(xattrs.map(xattrEntry)));
}

/** Values that are not text are written in hexadecimal, as `getfattr` does. */
function xattrEntry(xattr: Parameters<typeof formatXAttrName>[0] & { readonly value: Uint8Array }): [string, string] {
  const { value } = xattr;
  return [formatXAttrName(xattr), isUtf8(value) ? Buffer.from(value).toString() : encodeXAttrValue(value, 'HEX')];
}
