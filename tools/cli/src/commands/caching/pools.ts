import { MAX_LONG } from '@rfs/base/bytes';
import type { CachePoolEntryProto, CachePoolInfoProto } from '@rfs/protocol/messages';
import type { DfsAdminClient } from '../dfsadmin/connection.js';
import { popFlag, popOptionValue } from '../dfsadmin/text/args.js';
import { formatTableListing } from '../dfsadmin/text/table-listing.js';
import { type AdminVerb, type AdminVerbOutput, VerbArgumentError } from '../dfsadmin/verbs.js';
import {
  CACHE_EXPIRY_NEVER_MS,
  formatHadoopDuration,
  parseWholeNumber,
  popNumberOption,
  popPositionalArgument,
  popTtlOption,
} from './option-values.js';

const POOL_USAGE =
  '<name> [-owner <owner>] [-group <group>] [-mode <mode>] [-limit <bytes>] [-defaultReplication <n>] [-maxTtl <time>]';

export const CACHE_POOL_VERBS: Readonly<Record<string, AdminVerb>> = {
  '-addPool': {
    usage: POOL_USAGE,
    help: 'Adds a cache pool. Users with write permission on the pool can add directives. Times are like 30m, 4h, 2d or "never".',
    parse(words) {
      const info = popPool(words);
      return async ({ namenodes }) => {
        await namenodes.call('addCachePool', { info });
        return { text: `Successfully added cache pool ${info.poolName}.\n`, json: { pool: info.poolName } };
      };
    },
  },
  '-modifyPool': {
    usage: POOL_USAGE,
    help: 'Changes a cache pool. "-limit unlimited" removes its limit.',
    parse(words) {
      const info = popPool(words);
      const changes = changesText(info);
      if (changes === '')
        throw new VerbArgumentError('You must specify at least one attribute to change in the cache pool.');
      return async ({ namenodes }) => {
        await namenodes.call('modifyCachePool', { info });
        const text = `Successfully modified cache pool ${info.poolName} to have ${changes}\n`;
        return { text, json: { pool: info.poolName } };
      };
    },
  },
  '-removePool': {
    usage: '<name>',
    help: 'Removes a cache pool and its directives, and uncaches their files.',
    parse(words) {
      const poolName = requiredName(words);
      return async ({ namenodes }) => {
        await namenodes.call('removeCachePool', { poolName });
        return { text: `Successfully removed cache pool ${poolName}.\n`, json: { pool: poolName } };
      };
    },
  },
  '-listPools': {
    usage: '[-stats] [<name>]',
    help: 'Lists the cache pools. -stats adds the bytes and files needed and cached.',
    parse(words) {
      const [withStats, name] = [popFlag(words, '-stats'), popPositionalArgument(words)];
      return async (admin) => {
        const pools = await allCachePools(admin);
        return poolList(
          pools.filter(({ info }) => name === undefined || info.poolName === name),
          withStats,
        );
      };
    },
  },
};

/** Throws FailureError. */
export async function allCachePools({ namenodes }: DfsAdminClient): Promise<CachePoolEntryProto[]> {
  const all: CachePoolEntryProto[] = [];
  for (let hasNextPage = true; hasNextPage;) {
    const { entries, hasMore } = await namenodes.call('listCachePools', {
      prevPoolName: all.at(-1)?.info.poolName ?? '',
    });
    for (const entry of entries) all.push(entry);
    hasNextPage = hasMore && entries.length > 0;
  }
  return all;
}

function requiredName(words: string[]): string {
  const name = popPositionalArgument(words);
  if (name === undefined) throw new VerbArgumentError('You must specify the name of a cache pool.');
  return name;
}

function popPool(words: string[]): CachePoolInfoProto {
  const [mode, limit] = [popOptionValue(words, '-mode'), popOptionValue(words, '-limit')];
  if (mode !== undefined && !/^[0-7]{1,4}$/.test(mode))
    throw new VerbArgumentError(`Invalid -mode ${mode}: expected an octal number.`);
  const limitOf = (text: string): number =>
    text.toLowerCase() === 'unlimited' ? MAX_LONG : parseWholeNumber(text, '-limit');
  return {
    ownerName: popOptionValue(words, '-owner'),
    groupName: popOptionValue(words, '-group'),
    mode: mode === undefined ? undefined : Number.parseInt(mode, 8),
    limit: limit === undefined ? undefined : limitOf(limit),
    defaultReplication: popNumberOption(words, '-defaultReplication'),
    maxRelativeExpiry: popTtlOption(words, '-maxTtl'),
    poolName: requiredName(words),
  };
}

/** The attributes as text; undefined for those that are absent. */
function attributesOf({ ownerName, groupName, mode, limit, maxRelativeExpiry: ttlMs, ...rest }: CachePoolInfoProto) {
  const bits = (value: number): string => [...'rwxrwxrwx'].map((c, at) => (value & (0o400 >> at) ? c : '-')).join('');
  return {
    'owner name': ownerName,
    'group name': groupName,
    mode: mode === undefined ? undefined : bits(mode),
    limit: limit === MAX_LONG ? 'unlimited' : limit?.toString(),
    'max time-to-live':
      ttlMs === undefined ? undefined : ttlMs === CACHE_EXPIRY_NEVER_MS ? 'never' : formatHadoopDuration(ttlMs),
    replication: rest.defaultReplication?.toString(),
  };
}

function changesText(info: CachePoolInfoProto): string {
  const given = Object.entries(attributesOf(info)).filter(([, value]) => value !== undefined);
  return given.map((attribute) => attribute.join(' ')).join(' and ');
}

const HEADERS = ['NAME', 'OWNER', 'GROUP', 'MODE', 'LIMIT', 'MAXTTL', 'DEFAULT_REPLICATION'];
const STATS_HEADERS = ['BYTES_NEEDED', 'BYTES_CACHED', 'BYTES_OVERLIMIT', 'FILES_NEEDED', 'FILES_CACHED'];

function poolList(pools: readonly CachePoolEntryProto[], withStats: boolean): AdminVerbOutput {
  const rows = pools.map(({ info, stats }) => [
    info.poolName ?? '',
    ...Object.values(attributesOf(info)).map((value) => value ?? ''),
    ...[stats.bytesNeeded, stats.bytesCached, stats.bytesOverlimit, stats.filesNeeded, stats.filesCached].map(String),
  ]);
  const headers = withStats ? [...HEADERS, ...STATS_HEADERS] : HEADERS;
  const table = [headers, ...rows.map((row) => row.slice(0, headers.length))];
  const found = `Found ${pools.length} result${pools.length === 1 ? '' : 's'}.\n`;
  return {
    text: pools.length === 0 ? found : [found, formatTableListing(table, [...headers.keys()].slice(4))],
    json: pools.map(({ info: { limit, maxRelativeExpiry: ttlMs, ...info }, stats }) => ({
      ...info,
      limitBytes: limit === MAX_LONG ? null : limit,
      maxTtlMs: ttlMs === undefined || ttlMs === CACHE_EXPIRY_NEVER_MS ? null : Number(ttlMs),
      ...stats,
    })),
  };
}
