import { forEachConcurrently, pushAll } from '@rfs/base/collections';
import type { FileStatus } from '@rfs/client/dfs';
import type { ShellFileSystem } from '../filesystems/contract.js';
import { isNotFoundError } from '../framework/errors.js';
import { joinPath, parsePathUri, percentEncodePath, toAbsolutePath } from '../model/path.js';
import { expandGlobBraces } from './expand.js';
import { GlobPattern } from './pattern.js';

/** How many directories are listed, or paths checked, at the same time. */
const CONCURRENT_CALLS = 32;

const unescaped = (step: string): string => step.replace(/\\(.)/gs, '$1');

/**
 * The sorted matches of a path with wildcards. Undefined when the path has no wildcards and does not exist (Hadoop's
 * Globber). Components without wildcards are not checked, except for the last one, so that a plain path needs only one
 * call.
 */
export async function findGlobMatches(files: ShellFileSystem, pattern: string): Promise<FileStatus[] | undefined> {
  const found: FileStatus[] = [];
  const flat = expandGlobBraces(pattern);
  let sawWild = false;
  for (const one of flat) {
    const result = await matchOne(files, toAbsolutePath(one === '' ? '.' : one, files.workingDirectory));
    sawWild ||= result.sawWild;
    pushAll(found, result.found);
  }
  if (!sawWild && found.length === 0 && flat.length <= 1) return undefined;
  return found.sort((a, b) => compare(percentEncodePath(a.path), percentEncodePath(b.path)));
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** A path that was found so far. Its status is only read when it is needed. */
interface Candidate {
  readonly path: string;
  readonly status: FileStatus | undefined;
}

async function matchOne(files: ShellFileSystem, path: string): Promise<{ found: FileStatus[]; sawWild: boolean }> {
  const steps = path.split('/').filter((step) => step !== '');
  let candidates: Candidate[] = [{ path: '/', status: undefined }];
  let sawWild = false;
  for (const [at, step] of steps.entries()) {
    const pattern = new GlobPattern(step);
    const isLast = at === steps.length - 1;
    if (pattern.isWild) sawWild = true;
    if (candidates.length === 0 && sawWild) break;
    if (!pattern.isWild) {
      const name = unescaped(step);
      // HDFS has no names with colons. Hadoop's Path rejects them on the client, before any call to the namenode.
      if (files.scheme !== 'file') parsePathUri(name);
      candidates = candidates.map(({ path: directory }) => ({ path: joinPath(directory, name), status: undefined }));
      if (isLast) candidates = await existing(files, candidates);
      continue;
    }
    const next: Candidate[] = [];
    await forEachConcurrently(candidates, CONCURRENT_CALLS, async (candidate) => {
      pushAll(next, await children(files, candidate.path, pattern, isLast));
    });
    candidates = next;
  }
  const found = candidates.length > 0 ? await existing(files, candidates) : [];
  return { found: found.map((candidate) => candidate.status), sawWild };
}

/** The candidates that exist, with their status. */
async function existing(
  files: ShellFileSystem,
  candidates: Candidate[],
): Promise<(Candidate & { status: FileStatus })[]> {
  const found: (Candidate & { status: FileStatus })[] = [];
  await forEachConcurrently(candidates, CONCURRENT_CALLS, async ({ path, status: known }) => {
    const status = known ?? (await files.status(path));
    if (status !== undefined) found.push({ path, status });
  });
  return found;
}

/**
 * The matching entries of a directory. Empty when it is a file or does not exist. Before the last component, only directories
 * are returned.
 */
async function children(
  files: ShellFileSystem,
  directory: string,
  pattern: GlobPattern,
  isLast: boolean,
): Promise<Candidate[]> {
  const listed: FileStatus[] = [];
  try {
    for await (const status of files.list(directory)) listed.push(status);
  } catch (error) {
    if (isNotFoundError(error)) return [];
    throw error;
  }
  // Listing a file returns the file itself.
  if (listed.length === 1 && listed[0]!.path === directory) return [];
  const found: Candidate[] = [];
  for (const status of listed) {
    const name = status.path.slice(status.path.lastIndexOf('/') + 1);
    if (!isLast && status.kind !== 'directory') continue;
    if (pattern.matches(name)) found.push({ path: status.path, status });
  }
  return found;
}
