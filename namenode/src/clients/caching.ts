import { MAX_LONG } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  type CacheDirectiveEntryProto,
  type CacheDirectiveInfoProto,
  CacheFlagProto,
  type CachePoolEntryProto,
  type CachePoolInfoProto,
} from '@rfs/protocol/messages';
import type { CallContext, ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import {
  Access,
  type CacheDirectiveRecord,
  type CachePoolRecord,
  type Caller,
  CommandKind,
  type CommandMessage,
  type CommandResult,
  cacheDirectives,
  cachePools,
  checkSuperuser,
  findCacheDirective,
  findCachePool,
  isValidPathName,
  mayUseCachePool,
  type StateMachine,
} from '../namespace/index.js';
import {
  type ClientScanScheduler,
  CommandReplySink,
  runTask,
  SCAN_ENTRIES_PER_STEP,
  type Task,
} from '../runtime/index.js';
import { type CacheMonitor, emptyCacheDirectiveStats, isCacheDirectiveExpired } from './cache-monitor.js';
import type { CallDeclarations, CallHandler } from './call-declaration.js';
import type { ClientCallConfig } from './config.js';
import {
  checkBeforeProposal,
  emptyResponse,
  type MutatingCallDeps,
  type SingleCommandCall,
} from './single-command-call.js';

export interface CachingDeps extends MutatingCallDeps {
  readonly machine: StateMachine;
  readonly cacheMonitor: CacheMonitor;
  readonly scans: ClientScanScheduler;
  readonly config: ClientCallConfig;
  readonly clock: Clock;
}

type DirectiveCommand = CommandMessage<typeof CommandKind.ADD_CACHE_DIRECTIVE>;
type DirectiveRequest = RequestOf<'addCacheDirective' | 'modifyCacheDirective'>;

interface CacheChange<M extends ClientMethod, K extends CommandKind> extends SingleCommandCall<M, K, CachingDeps> {
  /** What must be counted before the command is proposed. */
  readonly facts?: (
    request: RequestOf<M>,
    deps: CachingDeps,
    caller: Caller,
    context: CallContext,
  ) => Task<Partial<CommandMessage<K>>>;
}

/** Like `createCommandHandler`, but notifies the cache monitor of the change. */
function change<M extends ClientMethod, K extends CommandKind>(
  declared: CacheChange<M, K>,
): CallHandler<M, CachingDeps> {
  return (deps, request, context, caller, sink) => {
    const refusal = checkBeforeProposal(declared, request, deps, caller, context);
    if (refusal !== undefined) return sink.fail(refusal);
    const respond = (result: CommandResult<K>): ResponseOf<M> => {
      deps.cacheMonitor.changed();
      return declared.respond(result);
    };
    const propose = (facts?: Partial<CommandMessage<K>>): void => {
      const command = Object.assign(declared.command(request, deps, context) as object, facts) as CommandMessage<K>;
      deps.proposer.propose(declared.kind, command, caller, context, new CommandReplySink(sink, respond));
    };
    if (declared.facts === undefined) return propose();
    runTask(declared.facts(request, deps, caller, context), (facts) =>
      isFailure(facts) ? sink.fail(facts) : propose(facts),
    );
  };
}

function poolChange<K extends typeof CommandKind.ADD_CACHE_POOL | typeof CommandKind.MODIFY_CACHE_POOL>(
  kind: K,
  verb: string,
): CacheChange<'addCachePool' | 'modifyCachePool', K> {
  return {
    kind,
    what: ({ info }) => `Cannot ${verb} cache pool ${info.poolName}`,
    check: (_request, _deps, caller) => checkSuperuser(caller, `${verb}CachePool`),
    command: ({ info }) => poolCommand(info) as CommandMessage<K>,
    respond: emptyResponse,
  };
}

function poolCommand(info: CachePoolInfoProto): CommandMessage<typeof CommandKind.ADD_CACHE_POOL> {
  const { poolName: name = '', ownerName: owner, groupName: group, mode, limit: limitBytes } = info;
  const defaultReplication = asShort(info.defaultReplication);
  return { name, owner, group, mode, limitBytes, defaultReplication, maxTtlMs: info.maxRelativeExpiry };
}

function directiveCommand({ info }: DirectiveRequest): DirectiveCommand {
  return { ...info, replication: asShort(info.replication) };
}

/** Java sends a negative short as a uint32. */
function asShort(value: number | undefined): number | undefined {
  return value === undefined ? undefined : value | 0;
}

/**
 * Counts what the limit of a pool is checked against, if a directive comes into a pool that has one. A directive shows the size
 * of its path, so under access policies the caller must be allowed to read that.
 */
function* demandOf(
  { info, cacheFlags = 0 }: DirectiveRequest,
  deps: CachingDeps,
  caller: Caller,
  context: CallContext,
) {
  const { machine, cacheMonitor } = deps;
  const before = findCacheDirective(machine.tree.store, info.id ?? 0);
  const pool = findCachePool(machine.tree.store, info.pool ?? '');
  const path = info.path ?? before?.path;
  if (machine.tree.authorizer !== undefined && !caller.superuser && path !== undefined) {
    yield* cacheMonitor.checkReadable(path, caller, context.clientAddress);
  }
  const isLimited = pool !== undefined && pool.limitBytes !== MAX_LONG && (cacheFlags & CacheFlagProto.FORCE) === 0;
  if (!isLimited || path === undefined || !mayUseCachePool(caller, pool, Access.WRITE)) return {};
  yield* cacheMonitor.whenCurrent();
  const poolBytes = cacheMonitor.usage.ofPools.get(pool.name)?.bytesNeeded ?? 0;
  return { demand: { poolBytes, pathBytes: yield* cacheMonitor.bytesAt(path) } };
}

/** A caller without read permission on a pool sees only its name. */
function poolEntry({ cacheMonitor }: CachingDeps, caller: Caller, pool: CachePoolRecord): CachePoolEntryProto {
  const { name: poolName, owner: ownerName, group: groupName, mode, limitBytes: limit, defaultReplication } = pool;
  if (!mayUseCachePool(caller, pool, Access.READ))
    return { info: { poolName }, stats: { ...emptyCacheDirectiveStats(), bytesOverlimit: 0 } };
  const stats = cacheMonitor.usage.ofPools.get(poolName) ?? emptyCacheDirectiveStats();
  return {
    info: { poolName, ownerName, groupName, mode, limit, defaultReplication, maxRelativeExpiry: pool.maxTtlMs },
    stats: { ...stats, bytesOverlimit: Math.max(stats.bytesNeeded - limit, 0) },
  };
}

function directiveEntry(
  { cacheMonitor, clock }: CachingDeps,
  directive: CacheDirectiveRecord,
): CacheDirectiveEntryProto {
  const { expiresMs, ...info } = directive;
  const stats = cacheMonitor.usage.ofDirectives.get(directive.id) ?? emptyCacheDirectiveStats();
  return {
    info: { ...info, expiration: { millis: expiresMs, isRelative: false } },
    stats: { ...stats, hasExpired: isCacheDirectiveExpired(directive, clock.nowMs()) },
  };
}

function filterRefusal(
  { machine }: CachingDeps,
  { path, replication, id }: CacheDirectiveInfoProto,
): string | undefined {
  if (path !== undefined && !isValidPathName(path)) return `Invalid path '${path}'.`;
  if (replication !== undefined) return 'Filtering by replication is unsupported.';
  const isUnknown = id !== undefined && findCacheDirective(machine.tree.store, id) === undefined;
  return isUnknown ? `Did not find requested id ${id}` : undefined;
}

/** CacheManager.listCacheDirectives. Clients treat an empty page as the end, so the search continues in slices. */
const listDirectives: CallHandler<'listCacheDirectives', CachingDeps> = (
  deps,
  { prevId, filter },
  _context,
  caller,
  sink,
) => {
  const refusal = filterRefusal(deps, filter);
  if (refusal !== undefined) return sink.fail(failure('InvalidRequestException', refusal));
  const elements: CacheDirectiveEntryProto[] = [];
  let afterId = filter.id === undefined ? prevId : filter.id - 1;
  const matches = ({ id, path, pool: name }: CacheDirectiveRecord): boolean => {
    if (id !== (filter.id ?? id) || path !== (filter.path ?? path) || name !== (filter.pool ?? name)) return false;
    const pool = findCachePool(deps.machine.tree.store, name);
    return pool !== undefined && mayUseCachePool(caller, pool, Access.READ);
  };
  const step = (): boolean => {
    const directives = cacheDirectives(
      deps.machine.tree.store,
      afterId,
      filter.id === undefined ? SCAN_ENTRIES_PER_STEP : 1,
    );
    afterId = directives.at(-1)?.id ?? afterId;
    for (const directive of directives) if (matches(directive)) elements.push(directiveEntry(deps, directive));
    const { directivesPerPage } = deps.config.caching;
    const hasMore = elements.length > directivesPerPage;
    if (!hasMore && directives.length === SCAN_ENTRIES_PER_STEP) return false;
    sink.reply({ elements: elements.slice(0, directivesPerPage), hasMore });
    return true;
  };
  runTask(deps.cacheMonitor.whenCurrent(), (failed) => {
    if (isFailure(failed)) sink.fail(failed);
    else deps.scans.addForClient({ step }, (refused) => sink.fail(refused), caller.user);
  });
};

/** For the audit log: the fields that are set, as CacheDirectiveInfo.toString has them. */
function directiveText({ id, path, replication, pool }: CacheDirectiveInfoProto): string {
  const fields = Object.entries({ id, path, replication, pool }).filter(([, value]) => value !== undefined);
  return `{${fields.map((field) => field.join(': ')).join(', ')}}`;
}

const poolText = (name = ''): string => `{poolName: ${name}}`;

const CHANGE = { route: 'AT_MOST_ONCE', target: 'ROOT' } as const;
/** Only the leader knows how much is cached. */
const LISTING = { route: 'LEADER', target: 'ROOT' } as const;

/** The calls of centralized caching (hdfs cacheadmin). */
export const cacheAdminCalls = {
  addCachePool: {
    ...CHANGE,
    audit: { command: 'addCachePool', source: ({ info }) => poolText(info.poolName) },
    handler: change(poolChange(CommandKind.ADD_CACHE_POOL, 'add')),
  },
  modifyCachePool: {
    ...CHANGE,
    audit: { command: 'modifyCachePool', source: ({ info }) => poolText(info.poolName) },
    handler: change(poolChange(CommandKind.MODIFY_CACHE_POOL, 'modify')),
  },
  removeCachePool: {
    ...CHANGE,
    audit: { command: 'removeCachePool', source: ({ poolName }) => poolText(poolName) },
    handler: change({
      kind: CommandKind.REMOVE_CACHE_POOL,
      what: ({ poolName }) => `Cannot remove cache pool ${poolName}`,
      check: (_request, _deps, caller) => checkSuperuser(caller, 'removeCachePool'),
      command: ({ poolName }) => ({ name: poolName }),
      respond: emptyResponse,
    }),
  },
  listCachePools: {
    ...LISTING,
    audit: { command: 'listCachePools' },
    handler: (deps, { prevPoolName }, _context, caller, sink) =>
      runTask(deps.cacheMonitor.whenCurrent(), (failed) => {
        if (isFailure(failed)) return sink.fail(failed);
        const { poolsPerPage } = deps.config.caching;
        const pools = cachePools(deps.machine.tree.store, prevPoolName, poolsPerPage + 1);
        const entries = pools.slice(0, poolsPerPage).map((pool) => poolEntry(deps, caller, pool));
        sink.reply({ entries, hasMore: pools.length > poolsPerPage });
      }),
  },
  addCacheDirective: {
    ...CHANGE,
    audit: { command: 'addCacheDirective', source: ({ info }, added) => directiveText({ ...info, id: added?.id }) },
    handler: change({
      kind: CommandKind.ADD_CACHE_DIRECTIVE,
      what: () => 'Cannot add cache directive',
      facts: demandOf,
      command: directiveCommand,
      respond: (id) => ({ id }),
    }),
  },
  modifyCacheDirective: {
    ...CHANGE,
    audit: {
      command: 'modifyCacheDirective',
      source: ({ info }) => directiveText({ id: info.id }),
      destination: ({ info }) => directiveText(info),
    },
    handler: change({
      kind: CommandKind.MODIFY_CACHE_DIRECTIVE,
      what: () => 'Cannot add cache directive',
      facts: demandOf,
      command: directiveCommand,
      respond: emptyResponse,
    }),
  },
  removeCacheDirective: {
    ...CHANGE,
    audit: { command: 'removeCacheDirective', source: directiveText },
    handler: change({
      kind: CommandKind.REMOVE_CACHE_DIRECTIVE,
      what: () => 'Cannot remove cache directives',
      command: ({ id }) => ({ id }),
      respond: emptyResponse,
    }),
  },
  listCacheDirectives: {
    ...LISTING,
    audit: { command: 'listCacheDirectives', source: ({ filter }) => directiveText(filter) },
    handler: listDirectives,
  },
} satisfies CallDeclarations<CachingDeps>;
