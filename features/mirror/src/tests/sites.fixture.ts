import { after, before } from 'node:test';
import { ProcessCluster } from '@rfs/testing/cluster';
import { Mirror, Tree } from '../engine/index.js';
import { put } from './changes.js';
import { read } from './contents.js';
import { mirrorOptions, openTree } from './drill.js';

const SETTINGS = [
  'dfs.namenode.fs-limits.min-block-size=16',
  'rfs.namenode.symlinks.enabled=true',
  'rfs.delete.retention=1d',
];

/** Gives a source with these files, and a target that does not exist yet. */
type Sites = (path: string, files?: Record<string, string>) => Promise<[Tree, Tree]>;

/**
 * Runs clusters for the tests of a file. With two, the target has the path of the source in the second one.
 * @param more the further settings of each cluster
 */
export function useClusters(...more: (readonly string[])[]): Sites {
  let clusters: ProcessCluster[];
  let roots: Tree[];
  before(async () => {
    const words = more.map((own) => [...SETTINGS, ...own].flatMap((each) => ['-D', each]));
    clusters = await Promise.all(words.map((each) => ProcessCluster.start('--datanodes', '1', ...each)));
    roots = clusters.map(({ rpc }) => openTree(rpc, '/'));
  });
  after(async () => {
    for (const { client } of roots) client.close();
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  });
  return async (path, files = {}) => {
    const source = at(roots[0]!, path);
    await source.client.mkdirs(path);
    await fill(source, files);
    return [source, at(roots.at(-1)!, roots.length === 1 ? `${path}-copy` : path)];
  };
}

export const at = ({ client, authority }: Tree, path: string): Tree => new Tree(client, authority, path);

export async function fill(tree: Tree, files: Record<string, string>): Promise<void> {
  for (const [name, text] of Object.entries(files)) await put(tree.client, tree.absolute(name), text);
}

export const textOf = async (tree: Tree, path: string): Promise<string> =>
  String(await read(tree.client, tree.absolute(path)));

/** Runs a round, and returns what it has copied. */
export function copied(source: Tree, target: Tree, isFull = false): Promise<{ files: number; bytes: number }> {
  return Mirror.use(source, target, mirrorOptions(), (mirror) => mirror.round(isFull).then(() => mirror.totals));
}
