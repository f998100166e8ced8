import { pause, type Random } from '@rfs/base/env';
import { systemClock } from '@rfs/base/system';
import { isPathWithin } from '@rfs/base/text';
import type { DfsClient, DfsOutputStream, FileStatus } from '@rfs/client/dfs';
import { type AclEntry, parseAclSpec } from '@rfs/protocol/attributes';
import { XAttrProto_XAttrNamespaceProto as Namespace } from '@rfs/protocol/messages';
import type { ClusterDirectory } from '../engine/index.js';

/** Few names, so that they are used again and again. */
const NAMES = ['a', 'b', 'c', 'd', 'e f', 'ü'];
const MAX_ENTRIES = 14;
/** The cluster must allow such small blocks. */
const BLOCK_BYTES = 1024;

/** Creates or replaces a file. */
export async function putFile(client: DfsClient, path: string, content: Uint8Array | string): Promise<void> {
  await writeAndClose(
    await client.create(path, { overwrite: true, replication: 1, blockSizeBytes: BLOCK_BYTES }),
    content,
  );
}

export async function writeAndClose(out: DfsOutputStream, content: Uint8Array | string): Promise<void> {
  await out.write(typeof content === 'string' ? Buffer.from(content) : content);
  await out.close();
}

/** All entries below a directory. */
export async function entriesBelow(client: DfsClient, directory: string): Promise<FileStatus[]> {
  const entries: FileStatus[] = [];
  for await (const entry of client.list(directory)) entries.push(entry);
  const below = await Promise.all(
    entries.map(({ kind, path }) => (kind === 'directory' ? entriesBelow(client, path) : [])),
  );
  return [...entries, ...below.flat()];
}

/** Changes a tree at random, in the ways that make a snapshot diff hard to follow. */
export class RandomTreeMutator {
  private readonly tree: ClusterDirectory;
  private readonly client: DfsClient;
  private readonly random: Random;
  /** A file that stays open over several rounds, while it may be moved. */
  private open: DfsOutputStream | undefined;
  /** A file that is appended to gets a new length each time, because Apache's diff does not show new bytes with the old length. */
  private grownBytes = 0;

  constructor(tree: ClusterDirectory, random: Random) {
    this.tree = tree;
    this.client = tree.client;
    this.random = random;
  }

  async make(count: number): Promise<void> {
    for (let made = 0; made < count;) if (await this.tryOne()) made++;
  }

  async closeFile(): Promise<void> {
    await this.open?.close();
    this.open = undefined;
  }

  /** Returns false if the tree has nothing for the chosen change. */
  private async tryOne(): Promise<boolean> {
    const { client, random } = this;
    const entries = await entriesBelow(client, this.tree.root);
    const directory = this.pick([
      this.tree.root,
      ...entries.filter(({ kind }) => kind === 'directory').map(({ path }) => path),
    ])!;
    const fresh = `${directory}/${this.pick(NAMES)}`;
    const isFree = !entries.some(({ path }) => path === fresh);
    const [one, other] = [this.pick(entries), this.pick(entries)];
    const file = this.pick(entries.filter(({ kind, fileId }) => kind === 'file' && fileId !== this.open?.fileId));
    const openPath = entries.find(({ fileId }) => fileId === this.open?.fileId)?.path;
    const bytes = random.bytes(random.below(1500));
    const changes: Record<string, () => Promise<unknown> | false | undefined> = {
      create: () => isFree && putFile(client, fresh, bytes),
      createTree: () => isFree && putFile(client, `${fresh}/${this.pick(NAMES)}`, bytes),
      replace: () => file && putFile(client, file.path, random.bytes(file.lengthBytes)),
      append: () => file && this.append(file.path, 0),
      truncateAndAppend: () =>
        file &&
        file.lengthBytes > 0 &&
        client.truncate(file.path, 0).then(() => this.append(file.path, file.lengthBytes)),
      delete: () => one && !isIn(openPath, one.path) && client.delete(one.path, true),
      rename: () => one && isFree && !isIn(fresh, one.path) && client.rename2(one.path, fresh),
      renameIntoNew: () =>
        one &&
        isFree &&
        !isIn(fresh, one.path) &&
        client.mkdirs(fresh).then(() => client.rename2(one.path, `${fresh}/a`)),
      swap: () =>
        one && other && !isIn(one.path, other.path) && !isIn(other.path, one.path) && this.swap(one.path, other.path),
      replaceParent: () =>
        one &&
        isIn(one.path, directory) &&
        one.path !== directory &&
        directory !== this.tree.root &&
        !isIn(openPath, directory) &&
        this.replace(directory, one.path),
      chmod: () => one && client.setPermission(one.path, 0o700 | random.below(0o100)),
      chown: () => one && client.setOwner(one.path, this.pick(['ann', 'bob']), this.pick(['staff', 'ops'])),
      acl: () => one && (one.hasAcl ? client.attributes.removeAcl(one.path) : this.addAcl(one)),
      xattr: () => one && this.toggleXAttr(one.path),
      openFile: () => (this.open === undefined ? isFree && this.openFile(fresh) : this.writeToOpenFile(bytes)),
    };
    const change = entries.length > MAX_ENTRIES ? changes.delete!() : this.pick(Object.values(changes))!();
    if (!change) return false;
    await change;
    return true;
  }

  private pick<T>(items: readonly T[]): T | undefined {
    return items.length === 0 ? undefined : items[this.random.below(items.length)];
  }

  private async append(path: string, moreThanBytes: number): Promise<void> {
    while (!(await this.client.isFileClosed(path))) await pause(systemClock, 50);
    this.grownBytes = (this.grownBytes % 700) + 1;
    await writeAndClose(await this.client.append(path), this.random.bytes(moreThanBytes + this.grownBytes));
  }

  private async swap(a: string, b: string): Promise<void> {
    const temporaryPath = this.tree.absolute('aside');
    await this.client.rename2(a, temporaryPath);
    await this.client.rename2(b, a);
    await this.client.rename2(temporaryPath, b);
  }

  private async replace(directory: string, inside: string): Promise<void> {
    const temporaryPath = this.tree.absolute('aside');
    await this.client.rename2(inside, temporaryPath);
    await this.client.delete(directory, true);
    await this.client.rename2(temporaryPath, directory);
  }

  private addAcl({ path, kind }: FileStatus): Promise<void> {
    const spec = kind === 'directory' ? 'default:user:eve:r-x' : 'user:eve:rw-';
    return this.client.attributes.modifyAcl(path, parseAclSpec(spec, true) as AclEntry[]);
  }

  private async toggleXAttr(path: string): Promise<void> {
    const xattr = { namespace: Namespace.USER, name: 'note' };
    if ((await this.client.attributes.xattrs(path)).length > 0) await this.client.attributes.removeXAttr(path, xattr);
    else await this.client.attributes.setXAttr(path, { ...xattr, value: this.random.bytes(8) });
  }

  private async openFile(path: string): Promise<void> {
    this.open = await this.client.create(path, { replication: 1, blockSizeBytes: BLOCK_BYTES });
  }

  private async writeToOpenFile(bytes: Uint8Array): Promise<void> {
    await this.open!.write(bytes);
    await this.open!.hflush();
    if (this.random.below(2) === 0) await this.closeFile();
  }
}

function isIn(path: string | undefined, directory: string): boolean {
  return path !== undefined && isPathWithin(path, directory);
}
