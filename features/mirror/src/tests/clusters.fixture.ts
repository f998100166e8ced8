import { after, before } from 'node:test';
import { ProcessCluster } from '@rfs/testing/cluster';
import { ClusterDirectory, Mirror } from '../engine/index.js';
import { readWholeFile } from './contents.js';
import { openClusterDirectory, testMirrorOptions } from './drill.js';
import { putFile } from './random-tree-mutator.js';

const SETTINGS = [
  'dfs.namenode.fs-limits.min-block-size=16',
  'rfs.namenode.symlinks.enabled=true',
  'rfs.delete.retention=1d',
];

/** Gives a source with these files, and a target that does not exist yet. */
type Sites = (path: string, files?: Record<string, string>) => Promise<[ClusterDirectory, ClusterDirectory]>;

/**
 * Runs clusters for the tests of a file. With two, the target has the path of the source in the second one.
 * @param more the further settings of each cluster
 */
export function useTestClusters(...more: (readonly string[])[]): Sites {
  let clusters: ProcessCluster[];
  let roots: ClusterDirectory[];
  before(async () => {
    const words = more.map((own) => [...SETTINGS, ...own].flatMap((each) => ['-D', each]));
    clusters = await Promise.all(words.map((each) => ProcessCluster.start('--datanodes', '1', ...each)));
    roots = clusters.map(({ rpc }) => openClusterDirectory(rpc, '/'));
  });
  after(async () => {
    for (const { client } of roots) client.close();
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  });
  return async (path, files = {}) => {
    const source = directoryAtPath(roots[0]!, path);
    await source.client.mkdirs(path);
    await writeTestFiles(source, files);
    return [source, directoryAtPath(roots.at(-1)!, roots.length === 1 ? `${path}-copy` : path)];
  };
}

export const directoryAtPath = ({ client, authority }: ClusterDirectory, path: string): ClusterDirectory =>
  new ClusterDirectory(client, authority, path);

export async function writeTestFiles(tree: ClusterDirectory, files: Record<string, string>): Promise<void> {
  for (const [name, text] of Object.entries(files)) await putFile(tree.client, tree.absolute(name), text);
}

export const readFileText = async (tree: ClusterDirectory, path: string): Promise<string> =>
  String(await readWholeFile(tree.client, tree.absolute(path)));

/** Runs a round, and returns what it has copied. */
export function runRoundAndReportCopied(
  source: ClusterDirectory,
  target: ClusterDirectory,
  isFull = false,
): Promise<{ files: number; bytes: number }> {
  return Mirror.use(source, target, testMirrorOptions(), (mirror) => mirror.round(isFull).then(() => mirror.totals));
}
