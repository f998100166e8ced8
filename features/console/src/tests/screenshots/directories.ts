import type { ChildSpaceUsage, DirectorySpaceUsage, FileStatus, Quota } from '../../page/api/index.js';
import { createSeededRandom, DAY_MS } from './numbers.js';

/** Directories, their owner, and their share of all data. */
const DIRECTORIES: readonly (readonly [string, string, number])[] = [
  ['/warehouse/orders', 'etl', 0.17],
  ['/warehouse/clicks', 'etl', 0.14],
  ['/warehouse/sessions', 'etl', 0.07],
  ['/warehouse/payments', 'finance', 0.045],
  ['/warehouse/customers', 'etl', 0.012],
  ['/logs/web', 'flume', 0.11],
  ['/logs/mobile', 'flume', 0.08],
  ['/logs/search', 'flume', 0.035],
  ['/models/ranking', 'research', 0.06],
  ['/models/vision', 'research', 0.05],
  ['/models/speech', 'research', 0.02],
  ['/user/alice', 'alice', 0.03],
  ['/user/bob', 'bob', 0.024],
  ['/user/chen', 'chen', 0.018],
  ['/user/dora', 'dora', 0.009],
  ['/backup/databases', 'ops', 0.07],
  ['/backup/mail', 'ops', 0.028],
  ['/tmp/spark', 'etl', 0.015],
];

const FILE_BYTES = 380e6;
const COPIES = 3;
const DIRECTORY = { kind: 'directory', owner: 'hdfs', group: 'data', partial: false, quota: null } as const;

/** Mock space usage of a directory. */
export function mockSpaceUsage(path: string, usedBytes: number, nowMs: number): DirectorySpaceUsage {
  const prefix = path === '/' ? '/' : `${path}/`;
  const inside = usedBytes === 0 ? [] : DIRECTORIES.filter(([directory]) => directory.startsWith(prefix));
  const names = [...new Set(inside.map(([directory]) => directory.slice(prefix.length).split('/')[0] as string))];
  const children = names.map((name) => childAt(prefix + name, usedBytes, nowMs));
  const total = children.reduce((sum, { spaceBytes }) => sum + (spaceBytes ?? 0), 0);
  return {
    ...sumsOf(total),
    ...DIRECTORY,
    path,
    name: path.slice(path.lastIndexOf('/') + 1),
    modifiedMs: nowMs,
    children: children.sort((a, b) => (b.spaceBytes ?? 0) - (a.spaceBytes ?? 0)),
    rest: { ...sumsOf(0), count: 0 },
  };
}

function childAt(path: string, usedBytes: number, nowMs: number): ChildSpaceUsage {
  const own = DIRECTORIES.find(([directory]) => directory === path);
  const modifiedMs = nowMs - (path.length ** 3 % 500) * DAY_MS;
  const usage = { ...mockSpaceUsage(path, usedBytes, nowMs), modifiedMs };
  if (own === undefined) return usage;
  return { ...sumsOf(own[2] * usedBytes), ...DIRECTORY, name: usage.name, owner: own[1], modifiedMs };
}

function sumsOf(spaceBytes: number) {
  const files = Math.round(spaceBytes / COPIES / FILE_BYTES);
  return { spaceBytes, lengthBytes: spaceBytes / COPIES, files, directories: Math.ceil(files / 60) };
}

/** The directories that have a limit, the fullest first. */
export function mockQuotas(usedBytes: number): readonly (Quota & { readonly path: string })[] {
  if (usedBytes === 0) return [];
  return [
    { path: '/user/alice', names: null, namesUsed: 81_204, spaceBytes: 0.032 * usedBytes, share: 0.03 },
    { path: '/models', names: 5_000_000, namesUsed: 1_290_440, spaceBytes: 0.2 * usedBytes, share: 0.13 },
    { path: '/tmp', names: 1_000_000, namesUsed: 401_877, spaceBytes: null, share: 0.015 },
  ].map(({ share, ...quota }) => ({ ...quota, spaceUsedBytes: share * usedBytes }));
}

/** A mock directory with a very large number of files. */
export const MOCK_HUGE_DIRECTORY = '/tmp/spark';
const LONG_COUNT = 100_000;
const SHORT_COUNT = 240;
/** The page size of a listing, as on a namenode (dfs.ls.limit). */
const MAX_ENTRIES = 1000;

interface Listing {
  readonly entries: readonly FileStatus[];
  /** The number of entries after this page. */
  readonly remaining: number;
}

/** A page of a mock listing, after `startAfter`: the directories defined above, or the part files of a table. */
export function mockListing(path: string, startAfter: string | null, usedBytes: number, nowMs: number): Listing {
  if (usedBytes === 0) return { entries: [], remaining: 0 };
  const { children } = mockSpaceUsage(path, usedBytes, nowMs);
  if (children.length > 0) {
    const entries = children
      .map(({ name, owner, modifiedMs }) => statusAt(name, 'DIRECTORY', 0, owner, modifiedMs))
      .sort((a, b) => (a.pathSuffix < b.pathSuffix ? -1 : 1));
    return { entries, remaining: 0 };
  }
  const count = path === MOCK_HUGE_DIRECTORY ? LONG_COUNT : SHORT_COUNT;
  const from = startAfter === null ? 0 : Number(startAfter.split('-')[1]) + 1;
  const length = Math.min(MAX_ENTRIES, count - from);
  const entries = Array.from({ length }, (_value, index) => {
    const part = from + index;
    const bytes = Math.round(FILE_BYTES * (0.8 + 0.4 * createSeededRandom(part * part + path.length)()));
    return statusAt(partName(part), 'FILE', bytes, 'etl', nowMs - DAY_MS / 9);
  });
  return { entries, remaining: count - from - length };
}

function partName(part: number): string {
  return `part-${String(part).padStart(5, '0')}-c3d1f0.snappy.parquet`;
}

function statusAt(
  pathSuffix: string,
  type: FileStatus['type'],
  length: number,
  owner: string,
  modificationTime: number,
): FileStatus {
  const directory = type === 'DIRECTORY';
  return {
    pathSuffix,
    type,
    length,
    owner,
    group: 'data',
    permission: directory ? '755' : '644',
    replication: directory ? 0 : COPIES,
    blockSize: directory ? 0 : 2 ** 27,
    modificationTime,
    accessTime: modificationTime,
    childrenNum: 0,
  };
}

/** The status of a directory. */
export function mockDirectoryStatus(nowMs: number): FileStatus {
  return statusAt('', 'DIRECTORY', 0, 'hdfs', nowMs);
}
