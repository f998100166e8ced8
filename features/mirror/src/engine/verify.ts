import type { FileStatus } from '@rfs/client/dfs';
import { differingAttributes, fetchMirroredAttributes } from './attributes.js';
import type { ClusterDirectory } from './cluster-directory.js';
import { filePrefixCrc32c } from './content.js';
import { LeaseLock } from './lock.js';
import { joinPath } from './paths.js';
import { MirrorRefused } from './refusal.js';
import { controlFilePath, readState } from './state.js';
import type { MirrorEnvironment } from './target.js';
import { ConcurrentTreeWorkers } from './workers.js';

/** While this lock is held, a running mirror removes no snapshots. */
export const VERIFY_LOCK = 'verify';

export interface VerificationResult {
  readonly snapshot: string;
  readonly entryCount: number;
  readonly differenceCount: number;
}

/**
 * Compares the newest snapshot that both sides have: all names, checksums and attributes. Of a file that was being written, the
 * target needs only a prefix. Times are not compared, because a snapshot diff does not show a change of only a time.
 */
export async function verifyMirror(
  source: ClusterDirectory,
  target: ClusterDirectory,
  environment: MirrorEnvironment,
  report: (path: string, difference: string) => void,
): Promise<VerificationResult> {
  const lock = await LeaseLock.take(
    target.client,
    controlFilePath(target, VERIFY_LOCK),
    `The verification of ${target.uri}`,
    environment,
  );
  try {
    const { snapshot, openFiles, skipped } = (await readState(target))?.complete ?? {};
    if (snapshot === undefined)
      throw new MirrorRefused(`No mirror has completed a round into ${target.uri}. The second argument is the copy`);
    if (!(await source.hasSnapshot(snapshot)))
      throw new MirrorRefused(`${source.uri} does not have the snapshot ${snapshot}, so ${target.uri} is not its copy`);
    const [original, copy] = [source.snapshot(snapshot), target.snapshot(snapshot)];
    const workers = new ConcurrentTreeWorkers(environment.streams, environment.stop);
    const open = new Set(openFiles);
    const leftOut = new Set(skipped);
    const counts = { entryCount: 0, differenceCount: 0 };
    const onBytes = async (): Promise<void> => environment.stop.throwIfAborted();

    const differenceOf = async (path: string, wanted?: FileStatus, found?: FileStatus): Promise<string | undefined> => {
      if (leftOut.has(path)) return 'the mirror has skipped it';
      if (wanted === undefined || found === undefined)
        return `only the ${found === undefined ? 'source' : 'target'} has it`;
      if (wanted.kind !== found.kind) return `it is a ${found.kind}, and not a ${wanted.kind}`;
      if (wanted.kind === 'link') return wanted.linkTarget === found.linkTarget ? undefined : 'the link target differs';
      const { lengthBytes } = found;
      if (open.has(path) ? lengthBytes > wanted.lengthBytes : lengthBytes !== wanted.lengthBytes)
        return `it has ${lengthBytes} bytes, and not ${wanted.lengthBytes}`;
      if (
        (await filePrefixCrc32c(source.client, wanted, lengthBytes, onBytes)) !==
        (await filePrefixCrc32c(target.client, found, lengthBytes, onBytes))
      )
        return 'the content differs';
      const differing = differingAttributes(
        await fetchMirroredAttributes(target.client, found),
        await fetchMirroredAttributes(source.client, wanted),
      ).filter((name) => name !== 'modifiedMs' && name !== 'replication');
      return differing.length === 0 ? undefined : `these differ: ${differing.join(', ')}`;
    };
    const compare = async (path: string, wanted?: FileStatus, found?: FileStatus): Promise<void> => {
      counts.entryCount++;
      const difference = await differenceOf(path, wanted, found);
      if (difference !== undefined) {
        counts.differenceCount++;
        report(path, difference);
      }
      if (wanted?.kind !== 'directory' || found?.kind !== 'directory') return;
      const [wantedEntries, foundEntries] = [await original.list(path), await copy.list(path)];
      await workers.each(new Set([...wantedEntries.keys(), ...foundEntries.keys()]), (name) =>
        compare(joinPath(path, name), wantedEntries.get(name), foundEntries.get(name)),
      );
    };

    await compare('', await original.status(''), await copy.status(''));
    return { snapshot, ...counts };
  } finally {
    await lock.release();
  }
}
