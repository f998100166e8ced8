import { type Failure, isFailure } from '@rfs/base/failure';
import type { SpaceUsageQuery, SpaceUsageReport } from '@rfs/namenode/admin';
import { type ApiRoute, absolutePathSchema, defineGetRoute, enumSchema } from '@rfs/namenode/endpoints';
import {
  type Caller,
  type Directory,
  InodeKind,
  nameQuotaUsage,
  pathOf,
  type SubtreeSpaceUsage,
  spaceQuotaUsage,
} from '@rfs/namenode/namespace';
import { type Static, Type } from '@sinclair/typebox';
import { quotaShare } from '../contract/quota-share.js';
import { MAX_SPACE_TREE_DEPTH, quotaListSchema, type SpaceUsageJson, spaceUsageSchema } from '../contract/space.js';
import { mergeSpaceUsage } from './merge-nameservices.js';

const KINDS = { [InodeKind.DIRECTORY]: 'directory', [InodeKind.FILE]: 'file', [InodeKind.SYMLINK]: 'symlink' } as const;

const MAX_TOP = 1000;
const TOP = 100;

export type SpaceUsageReader = (
  caller: Caller,
  usageQuery: SpaceUsageQuery,
  done: (found: SpaceUsageReport | Failure) => void,
) => void;

export type QuotaDirectoryFinder = (
  caller: Caller,
  path: string,
  done: (found: readonly Directory[] | Failure) => void,
) => void;

const MAX_QUOTAS = 200;

/** Routes that show how the space is used. */
export function spaceRoutes(read: SpaceUsageReader, findQuotas: QuotaDirectoryFinder): readonly ApiRoute[] {
  return [
    defineGetRoute('/quotas', {
      summary: `Directories with quotas below a path that are visible to the caller, fullest first; at most ${MAX_QUOTAS}.`,
      by: 'here',
      query: { path: absolutePathSchema },
      reply: quotaListSchema,
      parts: { path: ({ path }) => path, join: (parts) => ({ quotas: fullest(parts.flatMap((part) => part.quotas)) }) },
      run: ({ caller, query: { path } }) =>
        new Promise((resolve) => {
          findQuotas(caller, path, (found) =>
            resolve(isFailure(found) ? found : { quotas: fullest(found.flatMap(quotaAt)) }),
          );
        }),
    }),
    defineGetRoute('/space', {
      summary:
        'The space that a file or directory uses, its largest entries, and the sum of the rest. Bytes include what only snapshots retain. The content of directories that the caller may not read is left out (partial).',
      by: 'here',
      query: {
        path: absolutePathSchema,
        by: enumSchema(['bytes', 'files'], {
          default: 'bytes',
          description: 'The value by which the largest entries are chosen.',
        }),
        top: Type.Integer({
          minimum: 1,
          maximum: MAX_TOP,
          default: TOP,
          description: 'Number of entries to list per directory.',
        }),
        depth: Type.Integer({
          minimum: 0,
          maximum: MAX_SPACE_TREE_DEPTH,
          default: 1,
          description:
            'Levels of directories to list. Below the first, only the largest directories with up to 1,000 entries, and 20 entries of each.',
        }),
      },
      reply: spaceUsageSchema,
      parts: {
        path: ({ path }) => path,
        join: (parts, { path, by, top }) => ({ path, ...mergeSpaceUsage(parts, by, top) }),
      },
      run: ({ caller, query: { path, by, top, depth } }) =>
        new Promise<Static<typeof spaceUsageSchema> | Failure>((resolve) => {
          read(caller, { path, order: by, top, depth }, (found) => {
            resolve(isFailure(found) ? found : { path, ...jsonOf(found) });
          });
        }),
    }),
  ];
}

function jsonOf({ inode, owner, group, space, isPartial, largest }: SpaceUsageReport): SpaceUsageJson {
  return {
    name: inode.name,
    kind: KINDS[inode.kind],
    lengthBytes: space?.lengthBytes ?? null,
    spaceBytes: space?.spaceBytes ?? null,
    files: space?.files ?? null,
    directories: space?.directories ?? null,
    partial: isPartial,
    owner,
    group,
    modifiedMs: inode.mtimeMs,
    // As in getQuotaUsage, whoever may read a directory with a quota may know how much of it is used.
    quota: inode.kind === InodeKind.DIRECTORY && space !== undefined ? quotaOf(inode) : null,
    ...(largest === undefined || space === undefined ? {} : partsOf(inode as Directory, space, largest)),
  };
}

type QuotaJson = Static<typeof quotaListSchema>['quotas'][number];

function quotaAt(directory: Directory): QuotaJson[] {
  const quota = quotaOf(directory);
  return quota === null ? [] : [{ path: pathOf(directory), ...quota }];
}

function fullest(found: QuotaJson[]): QuotaJson[] {
  const share = ({ names, namesUsed, spaceBytes, spaceUsedBytes }: QuotaJson): number =>
    Math.max(quotaShare(namesUsed, names), quotaShare(spaceUsedBytes, spaceBytes));
  return found.sort((a, b) => share(b) - share(a)).slice(0, MAX_QUOTAS);
}

function quotaOf(directory: Directory): SpaceUsageJson['quota'] {
  const { namespaceQuota, spaceQuota } = directory;
  if (namespaceQuota < 0 && spaceQuota < 0) return null;
  return {
    names: namespaceQuota < 0 ? null : namespaceQuota,
    namesUsed: nameQuotaUsage(directory),
    spaceBytes: spaceQuota < 0 ? null : spaceQuota,
    spaceUsedBytes: spaceQuotaUsage(directory),
  };
}

/** The largest entries, and the usage of the directory without them. */
function partsOf(directory: Directory, all: SubtreeSpaceUsage, largest: readonly SpaceUsageReport[]) {
  const rest = { count: directory.childCount - largest.length, ...all };
  for (const { inode, space } of largest) {
    if (space === undefined) continue;
    rest.lengthBytes -= space.lengthBytes;
    rest.spaceBytes -= space.spaceBytes;
    rest.files -= space.files;
    rest.directories -= space.directories + (inode.kind === InodeKind.DIRECTORY ? 1 : 0);
  }
  return { children: largest.map(jsonOf), rest };
}
