import type { AclChange, LoggedAclEntry } from '../generated/command.js';
import { TEST_USERS, type TestUserName } from './harness.fixture.js';
import {
  changeModelAcl,
  inheritModelAcl,
  listModelAclEntries,
  type ModelAcl,
  modeFromModelAcl,
  modelAclAllows,
  modelAclFromMode,
  modelAclWithMode,
} from './model-acl.fixture.js';
import {
  changeModelXAttrs,
  type ModelXAttrOperation,
  type ModelXAttrs,
  modelAllowsXAttrName,
} from './model-xattr.fixture.js';

/** A node of the simple filesystem that predicts every response. */
export interface ModelFsNode {
  readonly kind: 'dir' | 'file';
  owner: string;
  group: string;
  /** Whether the sticky bit is set. */
  sticky: boolean;
  acl: ModelAcl;
  readonly xattrs: ModelXAttrs;
  replication: number;
  /** Null for files. */
  children: Map<string, ModelFsNode> | null;
  /** The user who writes the file; undefined when it is closed. */
  writer?: TestUserName | undefined;
}

/** A response of the model. For a refusal it is only the code. */
export type ModelFsResponse = boolean | string | undefined | object;

/**
 * The tree in memory. It is written directly from HDFS's specification, and uses no code of the real implementation.
 */
export class ModelFs {
  readonly root: ModelFsNode = directory('root', 'supergroup', 0o777);

  mkdirs(user: TestUserName, path: string, mode: number, createParent: boolean): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return walked;
    const { node, chain, names } = walked;
    if (node !== undefined) return node.kind === 'dir' ? true : 'FileAlreadyExistsException';
    const parent = chain.at(-1) as ModelFsNode;
    if (!may(user, parent, 2)) return 'AccessControlException';
    if (!createParent && chain.length < names.length) return 'FileNotFoundException';
    this.makeMissing(user, chain, names, mode);
    return true;
  }

  create(user: TestUserName, path: string, overwrite: boolean, createParent: boolean): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return walked;
    const { node, chain, names } = walked;
    const parent = chain.at(-1);
    if (names.length > 0 && !may(user, parent as ModelFsNode, 2)) return 'AccessControlException';
    if (node !== undefined) {
      if (node.kind === 'dir') return 'FileAlreadyExistsException';
      if (!overwrite) return node.writer ? 'AlreadyBeingCreatedException' : 'FileAlreadyExistsException';
      if (!may(user, node, 2)) return 'AccessControlException';
    } else if (!createParent && chain.length < names.length) return 'FileNotFoundException';
    const last = names.at(-1) as string;
    const at = this.makeAncestors(user, chain, names, modeFromModelAcl((parent as ModelFsNode).acl));
    at.children?.set(last, {
      kind: 'file',
      owner: user,
      group: at.group,
      sticky: false,
      acl: inheritModelAcl(at.acl, 0o640, false) ?? modelAclFromMode(0o640),
      xattrs: new Map(),
      replication: 2,
      children: null,
      writer: user,
    });
    return {};
  }

  complete(user: TestUserName, path: string): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return notCreating(walked);
    const { node } = walked;
    if (node === undefined) return 'FileNotFoundException';
    if (node.kind === 'dir') return 'LeaseExpiredException';
    if (node.writer && ![node.writer, node.owner, 'root'].includes(user)) return 'LeaseExpiredException';
    node.writer = undefined;
    return true;
  }

  remove(user: TestUserName, path: string, recursive: boolean): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return notCreating(walked);
    const { node, chain, names } = walked;
    const denied = this.removable(user, walked) ?? (node === undefined ? undefined : allBelow(user, node));
    if (denied !== undefined) return denied;
    if (node !== undefined && (node.children?.size ?? 0) > 0 && !recursive) return 'PathIsNotEmptyDirectoryException';
    if (node === undefined || names.length === 0) return false;
    chain.at(-1)?.children?.delete(names.at(-1) as string);
    return true;
  }

  rename(user: TestUserName, from: string, to: string): ModelFsResponse {
    const source = this.walk(user, from);
    if (typeof source === 'string') return notCreating(source);
    let target = this.walk(user, to);
    if (typeof target === 'string') return target;
    let path = to;
    let closed = false;
    if (target.node?.kind === 'dir' && source.names.length > 0) {
      const name = source.names.at(-1) as string;
      closed = !may(user, target.node, 1);
      path = `${to === '/' ? '' : to}/${name}`;
      const node = target.node.children?.get(name);
      target = { node, chain: [...target.chain, target.node], names: [...target.names, name] };
    }
    const denied = this.removable(user, source) ?? (closed ? 'AccessControlException' : ancestorWritable(user, target));
    if (denied !== undefined) return denied;
    if (source.node === undefined || source.names.length === 0) return false;
    if (path === from) return true;
    if (path.startsWith(`${from}/`)) return false;
    if (target.node !== undefined || target.chain.length < target.names.length) return false;
    move(source, target);
    return true;
  }

  rename2(user: TestUserName, from: string, to: string, overwrite: boolean): ModelFsResponse {
    const source = this.walk(user, from);
    if (typeof source === 'string') return notCreating(source);
    const target = this.walk(user, to);
    if (typeof target === 'string') return target;
    const denied = this.removable(user, source) ?? ancestorWritable(user, target);
    if (denied !== undefined) return denied;
    if (source.node === undefined) return 'FileNotFoundException';
    if (source.names.length === 0) return 'IOException';
    if (from === to) return 'FileAlreadyExistsException';
    if (to.startsWith(`${from}/`) || to === '/') return 'IOException';
    if (target.node !== undefined) {
      if (target.node.kind !== source.node.kind) return 'IOException';
      if (!overwrite) return 'FileAlreadyExistsException';
      if ((target.node.children?.size ?? 0) > 0) return 'IOException';
      const kept = this.removable(user, target);
      if (kept !== undefined) return kept;
    } else if (target.chain.length < target.names.length) return 'FileNotFoundException';
    target.chain.at(-1)?.children?.delete(target.names.at(-1) as string);
    move(source, target);
    return true;
  }

  setPermission(user: TestUserName, path: string, mode: number): ModelFsResponse {
    const node = this.own(user, path);
    if (typeof node === 'string') return node;
    node.sticky = (mode & 0o1000) !== 0;
    node.acl = modelAclWithMode(node.acl, mode);
    return true;
  }

  changeAcl(user: TestUserName, path: string, change: AclChange, entries: readonly LoggedAclEntry[]): ModelFsResponse {
    const node = this.own(user, path);
    if (typeof node === 'string') return node;
    const changed = changeModelAcl(node.acl, change, entries, node.kind === 'dir');
    if (changed === undefined) return 'AclException';
    node.acl = changed;
    return true;
  }

  /** The code of the refusal, or the entries that are not in the mode. */
  aclEntries(user: TestUserName, path: string): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return notCreating(walked);
    return walked.node === undefined ? 'FileNotFoundException' : listModelAclEntries(walked.node.acl);
  }

  changeXAttr(user: TestUserName, path: string, step: ModelXAttrOperation): ModelFsResponse {
    const { superuser } = TEST_USERS[user];
    if (!modelAllowsXAttrName(superuser, step.key)) return 'AccessControlException';
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return notCreating(walked);
    const { node } = walked;
    if (node === undefined) return 'FileNotFoundException';
    const writes = node.sticky && node.kind === 'dir' ? superuser || node.owner === user : may(user, node, 2);
    if (!writes && step.key.startsWith('user.')) return 'AccessControlException';
    return changeModelXAttrs(node.xattrs, step, node.kind === 'file');
  }

  /** The code of the refusal, or the attributes that the user may see. */
  xattrs(user: TestUserName, path: string): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return notCreating(walked);
    const { node } = walked;
    if (node === undefined) return 'FileNotFoundException';
    if (!may(user, node, 4)) return 'AccessControlException';
    return new Map([...node.xattrs].filter(([key]) => modelAllowsXAttrName(TEST_USERS[user].superuser, key)));
  }

  setOwner(user: TestUserName, path: string, owner: string | undefined, group: string | undefined): ModelFsResponse {
    const node = this.own(user, path);
    if (typeof node === 'string') return node;
    if (!TEST_USERS[user].superuser) {
      if (owner !== undefined && owner !== user) return 'AccessControlException';
      if (group !== undefined && !groupsOf(user).includes(group)) return 'AccessControlException';
    }
    if (owner !== undefined) node.owner = owner;
    if (group !== undefined) node.group = group;
    return true;
  }

  setReplication(user: TestUserName, path: string, replication: number): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return notCreating(walked);
    const { node } = walked;
    if (node !== undefined && !may(user, node, 2)) return 'AccessControlException';
    if (node?.kind !== 'file') return false;
    node.replication = replication;
    return true;
  }

  /** The code of the refusal, undefined when nothing exists there, or the attributes. */
  info(user: TestUserName, path: string): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return TEST_USERS[user].superuser ? undefined : notCreating(walked);
    const { node } = walked;
    if (node === undefined) return undefined;
    const { kind, owner, group, sticky, acl, replication } = node;
    const mode = modeFromModelAcl(acl) | (sticky ? 0o1000 : 0);
    return { kind, owner, group, mode, replication, children: node.children?.size ?? 0 };
  }

  list(user: TestUserName, path: string): ModelFsResponse {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return notCreating(walked);
    const { node } = walked;
    if (node === undefined) return undefined;
    if (node.children === null) return [''];
    if (!may(user, node, 5)) return 'AccessControlException';
    return [...node.children.keys()].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  }

  /** The number of files and directories, including the top. */
  count(node: ModelFsNode = this.root): { files: number; directories: number } {
    if (node.children === null) return { files: 1, directories: 0 };
    const sum = { files: 0, directories: 1 };
    for (const child of node.children.values()) {
      const below = this.count(child);
      sum.files += below.files;
      sum.directories += below.directories;
    }
    return sum;
  }

  private own(user: TestUserName, path: string): ModelFsNode | string {
    const walked = this.walk(user, path);
    if (typeof walked === 'string') return notCreating(walked);
    if (walked.node === undefined) return 'FileNotFoundException';
    return TEST_USERS[user].superuser || walked.node.owner === user ? walked.node : 'AccessControlException';
  }

  private removable(user: TestUserName, { node, chain, names }: Walked): string | undefined {
    if (names.length === 0 || chain.length < names.length || TEST_USERS[user].superuser) return undefined;
    const parent = chain.at(-1) as ModelFsNode;
    if (node !== undefined && stickyAgainst(user, parent, node)) return 'AccessControlException';
    return may(user, parent, 2) ? undefined : 'AccessControlException';
  }

  private makeMissing(user: TestUserName, chain: ModelFsNode[], names: string[], mode: number): void {
    const at = this.makeAncestors(user, chain, names, mode & 0o777);
    at.children?.set(names.at(-1) as string, directory(user, at.group, mode, at.acl));
  }

  private makeAncestors(user: TestUserName, chain: ModelFsNode[], names: string[], mode: number): ModelFsNode {
    let at = chain.at(-1) as ModelFsNode;
    for (const name of names.slice(chain.length - 1, -1)) {
      const made = directory(user, at.group, mode | 0o300, at.acl);
      at.children?.set(name, made);
      at = made;
    }
    return at;
  }

  private walk(user: TestUserName, path: string): Walked | string {
    const names = path.split('/').filter((name) => name !== '');
    if (names.length === 0) return { node: this.root, chain: [], names };
    const chain: ModelFsNode[] = [];
    let at: ModelFsNode | undefined = this.root;
    for (const name of names) {
      if (at.kind === 'file') return 'ParentNotDirectoryException';
      if (!may(user, at, 1)) return 'AccessControlException';
      chain.push(at);
      const next: ModelFsNode | undefined = at.children?.get(name);
      if (next === undefined) return { node: undefined, chain, names };
      at = next;
    }
    return { node: at, chain, names };
  }
}

interface Walked {
  readonly node: ModelFsNode | undefined;
  /** The existing ancestors, starting with the root. */
  readonly chain: ModelFsNode[];
  readonly names: string[];
}

function directory(owner: string, group: string, mode: number, parent: ModelAcl = new Map()): ModelFsNode {
  const acl = inheritModelAcl(parent, mode, true) ?? modelAclFromMode(mode);
  const sticky = (mode & 0o1000) !== 0;
  const xattrs: ModelXAttrs = new Map();
  return { kind: 'dir', owner, group, sticky, acl, xattrs, replication: 0, children: new Map() };
}

function may(user: TestUserName, node: ModelFsNode, access: number): boolean {
  return TEST_USERS[user].superuser || modelAclAllows(node.acl, { user, groups: groupsOf(user) }, node, access);
}

function groupsOf(user: TestUserName): readonly string[] {
  return TEST_USERS[user].groups;
}

function stickyAgainst(user: TestUserName, parent: ModelFsNode, node: ModelFsNode): boolean {
  return parent.sticky && parent.owner !== user && node.owner !== user;
}

function allBelow(user: TestUserName, node: ModelFsNode): string | undefined {
  if (TEST_USERS[user].superuser || node.children === null || node.children.size === 0) return undefined;
  if (!may(user, node, 7)) return 'AccessControlException';
  for (const child of node.children.values()) {
    if (stickyAgainst(user, node, child)) return 'AccessControlException';
    const below = allBelow(user, child);
    if (below !== undefined) return below;
  }
  return undefined;
}

function ancestorWritable(user: TestUserName, { chain, names }: Walked): string | undefined {
  if (names.length === 0) return undefined;
  return may(user, chain.at(-1) as ModelFsNode, 2) ? undefined : 'AccessControlException';
}

function move(source: Walked, target: Walked): void {
  source.chain.at(-1)?.children?.delete(source.names.at(-1) as string);
  target.chain.at(-1)?.children?.set(target.names.at(-1) as string, source.node as ModelFsNode);
}

function notCreating(code: string): string {
  return code === 'ParentNotDirectoryException' ? 'AccessControlException' : code;
}
