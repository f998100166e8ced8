import { type CacheDirectiveEntryProto, type CacheDirectiveInfoProto, CacheFlagProto } from '@rfs/protocol/messages';
import type { DfsAdminClient } from '../dfsadmin/connection.js';
import { popFlag, popOptionValue } from '../dfsadmin/text/args.js';
import { formatHadoopTime, formatTableListing } from '../dfsadmin/text/table-listing.js';
import { type AdminVerb, type AdminVerbOutput, requireOptionValue, VerbArgumentError } from '../dfsadmin/verbs.js';
import {
  CACHE_EXPIRY_NEVER_MS,
  parseWholeNumber,
  popNumberOption,
  popPositionalArgument,
  popTtlOption,
} from './option-values.js';

const NO_PATH = 'You must specify a path with -path.';

export const CACHE_DIRECTIVE_VERBS: Readonly<Record<string, AdminVerb>> = {
  '-addDirective': {
    usage: '-path <path> -pool <pool-name> [-force] [-replication <n>] [-ttl <time>]',
    help: 'Caches a file, or the files directly in a directory, in datanode memory. -force skips the check of the pool limit.',
    parse(words) {
      const request = popDirective(words);
      if (request.info.path === undefined) throw new VerbArgumentError(NO_PATH);
      if (request.info.pool === undefined) throw new VerbArgumentError('You must specify a pool name with -pool.');
      return async (admin) => {
        const { calls, info } = resolved(admin, request.info);
        const { id } = await calls.call('addCacheDirective', { ...request, info });
        return { text: `Added cache directive ${id}\n`, json: { id } };
      };
    },
  },
  '-modifyDirective': {
    usage: '-id <id> [-path <path>] [-force] [-replication <n>] [-pool <pool-name>] [-ttl <time>]',
    help: 'Changes a cache directive.',
    parse(words) {
      const id = parseWholeNumber(
        requireOptionValue(words, '-id', 'You must specify a directive ID with -id.'),
        'directive ID',
      );
      const request = popDirective(words);
      if (Object.values(request.info).every((value) => value === undefined)) {
        throw new VerbArgumentError('No modifications were specified.');
      }
      return async (admin) => {
        const { calls, info } = resolved(admin, { ...request.info, id });
        await calls.call('modifyCacheDirective', { ...request, info });
        return { text: `Modified cache directive ${id}\n`, json: { id } };
      };
    },
  },
  '-listDirectives': {
    usage: '[-stats] [-path <path>] [-pool <pool>] [-id <id>]',
    help: 'Lists the directives of the pools that you can read. -stats adds the bytes and files needed and cached.',
    parse(words) {
      const filter = {
        path: popOptionValue(words, '-path'),
        pool: popOptionValue(words, '-pool'),
        id: popNumberOption(words, '-id'),
      };
      const withStats = popFlag(words, '-stats');
      return async (admin) => directiveList(await matching(admin, filter), withStats);
    },
  },
  '-removeDirective': {
    usage: '<id>',
    help: 'Removes a cache directive.',
    parse(words) {
      const word = popPositionalArgument(words);
      if (word === undefined) throw new VerbArgumentError('You must specify a directive ID to remove.');
      const id = parseWholeNumber(word, 'directive ID');
      return async ({ namenodes }) => {
        await namenodes.call('removeCacheDirective', { id });
        return { text: `Removed cached directive ${id}\n`, json: { ids: [id] } };
      };
    },
  },
  '-removeDirectives': {
    usage: '-path <path>',
    help: 'Removes every cache directive with this path.',
    parse(words) {
      const path = requireOptionValue(words, '-path', NO_PATH);
      return async (admin) => {
        const ids = (await matching(admin, { path })).map(({ info }) => info.id ?? 0);
        for (const id of ids) await admin.at(path).calls.call('removeCacheDirective', { id });
        const lines = ids.map((id) => `Removed cache directive ${id}\n`);
        return { text: [lines, `Removed every cache directive with path ${path}\n`], json: { ids } };
      };
    },
  },
};

function popDirective(words: string[]): { info: CacheDirectiveInfoProto; cacheFlags: number } {
  const millis = popTtlOption(words, '-ttl');
  const info = {
    path: popOptionValue(words, '-path'),
    pool: popOptionValue(words, '-pool'),
    replication: popNumberOption(words, '-replication'),
    expiration: millis === undefined ? undefined : { millis, isRelative: true },
  };
  return { info, cacheFlags: popFlag(words, '-force') ? CacheFlagProto.FORCE : 0 };
}

/** The path may be relative, or a URI that names the cluster. */
function resolved(admin: DfsAdminClient, info: CacheDirectiveInfoProto) {
  if (info.path === undefined) return { calls: admin.namenodes, info };
  const { calls, path } = admin.at(info.path);
  return { calls, info: { ...info, path } };
}

async function matching(admin: DfsAdminClient, wanted: CacheDirectiveInfoProto): Promise<CacheDirectiveEntryProto[]> {
  const { calls, info: filter } = resolved(admin, wanted);
  const all: CacheDirectiveEntryProto[] = [];
  for (let hasNextPage = true; hasNextPage;) {
    const { elements, hasMore } = await calls.call('listCacheDirectives', { prevId: all.at(-1)?.info.id ?? 0, filter });
    for (const element of elements) all.push(element);
    hasNextPage = hasMore && elements.length > 0;
  }
  return all;
}

const HEADERS = ['ID', 'POOL', 'REPL', 'EXPIRY', 'PATH'];
const STATS_HEADERS = ['BYTES_NEEDED', 'BYTES_CACHED', 'FILES_NEEDED', 'FILES_CACHED'];
/** A bound on the times that a Date can represent. */
const LAST_DATE_MS = 8e15;

function directiveList(entries: readonly CacheDirectiveEntryProto[], withStats: boolean): AdminVerbOutput {
  const json = entries.map(({ info: { expiration, ...info }, stats }) => {
    const expiresMs = Number(expiration?.millis ?? CACHE_EXPIRY_NEVER_MS);
    return { ...info, expiresMs: expiresMs > LAST_DATE_MS ? null : expiresMs, ...stats };
  });
  const headers = withStats ? [...HEADERS, ...STATS_HEADERS] : HEADERS;
  const rows = json.map(({ id, pool, replication, expiresMs, path, ...stats }) => {
    const expiry = expiresMs === null ? 'never' : formatHadoopTime(expiresMs).replace(' ', 'T').replace(/,\d+/, '');
    const counts = [stats.bytesNeeded, stats.bytesCached, stats.filesNeeded, stats.filesCached];
    return [id, pool, replication, expiry, path, ...counts].slice(0, headers.length).map(String);
  });
  const found = `Found ${rows.length} ${rows.length === 1 ? 'entry' : 'entries'}\n`;
  return {
    json,
    text: rows.length === 0 ? found : [found, formatTableListing([headers, ...rows], [0, 2, 5, 6, 7, 8])],
  };
}
