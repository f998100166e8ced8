import { isUtf8 } from 'node:buffer';
import { accessListText, type Inode, modeText, readableXAttrs, storagePolicyById } from '@rfs/namenode/namespace';
import { encodeXAttrValue, xattrText } from '@rfs/protocol/attributes';
import { NumberColumn, TextColumn, WordColumn } from '../formats/column.js';
import { column, type TableSource } from './table.js';

/** The columns that files and directories have in common. */
export class EntryColumns {
  readonly path = new TextColumn(column('path', 'text'));
  readonly parent = new WordColumn(column('parent', 'word', true));
  readonly name = new TextColumn(column('name', 'text'));
  readonly depth = new NumberColumn(column('depth', 'integer'));
  readonly owner = new WordColumn(column('owner', 'word'));
  readonly group = new WordColumn(column('group', 'word'));
  readonly mode = new WordColumn(column('mode', 'word'));
  readonly modified = new NumberColumn(column('modified', 'time'));
  readonly policy = new WordColumn(column('storage_policy', 'word'));
  readonly acl = new WordColumn(column('acl', 'word', true));
  readonly attributes = new WordColumn(column('attributes', 'word', true));
  readonly id = new NumberColumn(column('id', 'long'));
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
    this.mode.add(this.textOf(inode.mode));
    this.modified.add(tree.federation?.timeOf(inode) ?? inode.mtimeMs);
    this.policy.add(this.policyOf(walk.policy));
    this.acl.add(accessListText(tree, inode));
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

  private textOf(mode: number): string {
    let text = this.modes.get(mode);
    if (text === undefined) {
      text = modeText(mode);
      this.modes.set(mode, text);
    }
    return text;
  }
}

function xattrsText(xattrs: ReturnType<typeof readableXAttrs>): string | null {
  return xattrs.length === 0 ? null : JSON.stringify(Object.fromEntries(xattrs.map(xattrEntry)));
}

/** Values that are not text are written in hexadecimal, as `getfattr` does. */
function xattrEntry(xattr: Parameters<typeof xattrText>[0] & { readonly value: Uint8Array }): [string, string] {
  const { value } = xattr;
  return [xattrText(xattr), isUtf8(value) ? Buffer.from(value).toString() : encodeXAttrValue(value, 'HEX')];
}
