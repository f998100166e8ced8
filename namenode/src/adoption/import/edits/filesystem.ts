import type { EditOp } from '@rfs/apache/edits';
import { MalformedBytes } from '@rfs/base/bytes';
import { isId } from '@rfs/base/ids';
import { ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import {
  type AddedEcPolicies,
  CommandKind,
  cacheDirectiveCounters,
  cachePools,
  deleteCacheDirective,
  deleteCachePool,
  findCacheDirective,
  listEcPolicies,
} from '../../../namespace/index.js';
import { checkCacheCounts, importCacheDirective, importCachePool } from '../caches.js';
import { Finding } from '../findings.js';
import { directoryAt, type Handlers, type Replay } from './replay.js';

const NO_LIMIT = 2 ** 32 - 1;

const nothing = (): void => undefined;

/** The ops about snapshots, counters, caches and erasure coding policies. */
export const filesystemHandlers: Handlers<
  | 'ALLOW_SNAPSHOT'
  | 'DISALLOW_SNAPSHOT'
  | 'CREATE_SNAPSHOT'
  | 'RENAME_SNAPSHOT'
  | 'DELETE_SNAPSHOT'
  | 'SET_GENSTAMP_V1'
  | 'SET_GENSTAMP_V2'
  | 'ALLOCATE_BLOCK_ID'
  | 'ADD_CACHE_POOL'
  | 'MODIFY_CACHE_POOL'
  | 'REMOVE_CACHE_POOL'
  | 'ADD_CACHE_DIRECTIVE'
  | 'MODIFY_CACHE_DIRECTIVE'
  | 'REMOVE_CACHE_DIRECTIVE'
  | 'ADD_ERASURE_CODING_POLICY'
  | 'ENABLE_ERASURE_CODING_POLICY'
  | 'DISABLE_ERASURE_CODING_POLICY'
  | 'REMOVE_ERASURE_CODING_POLICY'
  | 'ROLLING_UPGRADE_START'
  | 'ROLLING_UPGRADE_FINALIZE'
  | 'START_LOG_SEGMENT'
  | 'END_LOG_SEGMENT'
> = {
  ALLOW_SNAPSHOT: ({ path }, replay) => replay.loader.allowSnapshots(directoryAt(replay, path)),
  DISALLOW_SNAPSHOT: ({ path }, { loader }) => void loader.run(CommandKind.DISALLOW_SNAPSHOT, { path }),
  CREATE_SNAPSHOT: (op, replay) => {
    setTime(replay, op);
    const limits = { directoryLimit: NO_LIMIT, totalLimit: NO_LIMIT };
    const command = { path: op.path, name: op.name, ...limits, captureOpenFiles: replay.settings.capturesOpenFiles };
    replay.loader.run(CommandKind.CREATE_SNAPSHOT, command);
  },
  RENAME_SNAPSHOT: (op, replay) => {
    setTime(replay, op);
    replay.loader.run(CommandKind.RENAME_SNAPSHOT, { path: op.path, oldName: op.name, newName: op.newName });
  },
  DELETE_SNAPSHOT: (op, replay) => {
    setTime(replay, op);
    replay.loader.run(CommandKind.DELETE_SNAPSHOT, { path: op.path, name: op.name });
  },
  SET_GENSTAMP_V1: reserveStamp,
  SET_GENSTAMP_V2: reserveStamp,
  ALLOCATE_BLOCK_ID: ({ blockId }, { loader }) => {
    if (!isId(blockId)) throw new MalformedBytes('its block id is out of range');
    loader.reserve({ blockId });
  },
  ADD_CACHE_POOL: (op, replay) => {
    putPool(op, replay);
    checkCacheCounts(cachePools(replay.loader.view.writer, '', NO_LIMIT).length, 0, replay.translator.note);
  },
  MODIFY_CACHE_POOL: putPool,
  REMOVE_CACHE_POOL: ({ name }, { loader }) => deleteCachePool(loader.view.writer, name),
  ADD_CACHE_DIRECTIVE: ({ directive }, { loader, translator }) => {
    importCacheDirective(loader.view.writer, directive);
    checkCacheCounts(0, cacheDirectiveCounters(loader.view.writer).count, translator.note);
  },
  MODIFY_CACHE_DIRECTIVE: ({ directive }, { loader }) => importCacheDirective(loader.view.writer, directive),
  REMOVE_CACHE_DIRECTIVE: ({ id }, { loader }) => {
    if (findCacheDirective(loader.view.writer, id) === undefined)
      throw new MalformedBytes(`there is no directive ${id}`);
    deleteCacheDirective(loader.view.writer, id);
  },
  ADD_ERASURE_CODING_POLICY: ({ schema, cellBytes: cellSizeBytes }, { loader, translator }) => {
    const { codecName: codec, dataUnits, parityUnits } = schema;
    const policies = [{ id: 0, name: '', codec, dataUnits, parityUnits, cellSizeBytes }];
    const [added] = loader.run(CommandKind.ADD_EC_POLICIES, { policies }) as AddedEcPolicies;
    if (typeof added === 'string') throw new MalformedBytes(added);
    translator.policies = listEcPolicies(loader.view).map(({ policy }) => policy);
  },
  ENABLE_ERASURE_CODING_POLICY: settingPolicyState(State.ENABLED),
  DISABLE_ERASURE_CODING_POLICY: settingPolicyState(State.DISABLED),
  REMOVE_ERASURE_CODING_POLICY: settingPolicyState(State.REMOVED),
  ROLLING_UPGRADE_START: (_op, { translator }) => translator.note(Finding.ROLLING_UPGRADE),
  ROLLING_UPGRADE_FINALIZE: nothing,
  START_LOG_SEGMENT: nothing,
  END_LOG_SEGMENT: nothing,
};

/** Before layout -66, the ops of snapshots have no time, and the directory keeps its own. */
function setTime(replay: Replay, { path, timeMs }: Pick<EditOp<'CREATE_SNAPSHOT'>, 'path' | 'timeMs'>): void {
  replay.loader.timeMs = replay.translator.time(timeMs ?? directoryAt(replay, path).mtimeMs);
}

function reserveStamp({ stamp }: { readonly stamp: number }, { loader, translator }: Replay): void {
  loader.reserve({ stamp: translator.stamp(stamp) });
}

function putPool({ pool }: Pick<EditOp<'ADD_CACHE_POOL'>, 'pool'>, { loader, translator }: Replay): void {
  importCachePool(loader.view.writer, pool, translator.note);
}

function settingPolicyState(state: State): (op: { readonly name: string }, replay: Replay) => void {
  return ({ name }, { loader }) => void loader.run(CommandKind.SET_EC_POLICY_STATE, { name, state });
}
