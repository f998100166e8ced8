import { hdfsAuthority, withoutDefaultRpcPort } from '@rfs/base/address';
import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import { refusalError } from '@rfs/protocol/exceptions';
import { baseName, isPathIncludedInMirror } from './paths.js';

/** A directory of a cluster, or one of its snapshots. */
export class ClusterDirectory {
  readonly client: DfsClient;
  readonly authority: string;
  /** The absolute path of the directory. */
  readonly root: string;

  constructor(client: DfsClient, authority: string, root: string) {
    this.client = client;
    this.authority = authority;
    this.root = root;
  }

  get uri(): string {
    return `hdfs://${this.authority}${this.root}`;
  }

  /** Whether `uri` names this directory, with or without the default port. */
  hasUri(uri: string): boolean {
    const authority = hdfsAuthority(uri) ?? '';
    const isSameCluster = withoutDefaultRpcPort(authority) === withoutDefaultRpcPort(this.authority);
    return isSameCluster && uri === `hdfs://${authority}${this.root}`;
  }

  absolute(path: string): string {
    return path === '' ? this.root : `${this.root === '/' ? '' : this.root}/${path}`;
  }

  snapshot(name: string): ClusterDirectory {
    return new ClusterDirectory(this.client, this.authority, this.absolute(`.snapshot/${name}`));
  }

  /** Throws unless the directory is snapshottable. */
  async snapshotNames(): Promise<string[]> {
    return [...(await this.list('.snapshot')).keys()];
  }

  async hasSnapshot(name: string): Promise<boolean> {
    return (
      (await this.client.snapshots.directories()).includes(this.root) && (await this.snapshotNames()).includes(name)
    );
  }

  status(path: string): Promise<FileStatus | undefined> {
    return this.client.getFileLinkInfo(this.absolute(path));
  }

  /** Throws FileNotFoundException if there is no such entry. */
  async existing(path: string): Promise<FileStatus> {
    const status = await this.status(path);
    if (status === undefined) throw refusalError('FileNotFoundException', `${this.absolute(path)} has disappeared`);
    return status;
  }

  /** The files below the directory that are being written. */
  async openFiles(): Promise<string[]> {
    const paths = await this.client.snapshots.openFiles(this.root);
    return paths.map((path) => path.slice(this.root.length).replace(/^\//, ''));
  }

  /** The entries of a directory by their names, without those at the top that are not mirrored. */
  async list(path: string): Promise<Map<string, FileStatus>> {
    const entries = new Map<string, FileStatus>();
    for await (const entry of this.client.list(this.absolute(path))) {
      const name = baseName(entry.path);
      if (path !== '' || isPathIncludedInMirror(name)) entries.set(name, entry);
    }
    return entries;
  }
}
