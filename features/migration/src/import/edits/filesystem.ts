import { MalformedBytes } from '@rfs/base/bytes';
import { MAX_COUNTER_START } from '@rfs/base/ids';
import {
  CommandKind,
  cacheDirectiveCounters,
  cachePools,
  deleteCacheDirective,
  deleteCachePool,
  findCacheDirective,
  listEcPolicies,
  nextEcPolicyId,
  putEcPolicy,
  setApacheUpgrading,
} from '@rfs/namenode/namespace';
import { withEcPolicyName } from '@rfs/protocol/erasure-coding';
import { ErasureCodingPolicyState as State } from '@rfs/protocol/messages';
import type { EditOp } from '../../apache/edits/index.js';
import { checkCacheLimits, importCacheDirective, importCachePool } from '../caches.js';
import type { EditOpHandlers, EditReplayContext } from './replay.js';

const NO_LIMIT = 2 ** 32 - 1;

const nothing = (): void => undefined;

/** The ops about counters, caches, erasure coding policies and upgrades. */
export const globalStateOpHandlers: EditOpHandlers<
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
  SET_GENSTAMP_V1: reserveStamp,
  SET_GENSTAMP_V2: reserveStamp,
  ALLOCATE_BLOCK_ID: ({ blockId }, { loader }) => {
    if (!(blockId <= MAX_COUNTER_START)) throw new MalformedBytes('its block id is out of range');
    loader.reserve({ blockId });
  },
  ADD_CACHE_POOL: (op, replay) => {
    putPool(op, replay);
    checkCacheLimits(cachePools(replay.loader.view.writer, '', NO_LIMIT).length, 0, replay.translator.note);
  },
  MODIFY_CACHE_POOL: putPool,
  REMOVE_CACHE_POOL: ({ name }, { loader }) => deleteCachePool(loader.view.writer, name),
  ADD_CACHE_DIRECTIVE: ({ directive }, { loader, translator }) => {
    importCacheDirective(loader.view.writer, directive);
    checkCacheLimits(0, cacheDirectiveCounters(loader.view.writer).count, translator.note);
  },
  MODIFY_CACHE_DIRECTIVE: ({ directive }, { loader }) => importCacheDirective(loader.view.writer, directive),
  REMOVE_CACHE_DIRECTIVE: ({ id }, { loader }) => {
    if (findCacheDirective(loader.view.writer, id) === undefined)
      throw new MalformedBytes(`there is no directive ${id}`);
    deleteCacheDirective(loader.view.writer, id);
  },
  ADD_ERASURE_CODING_POLICY: ({ schema, cellBytes: cellSizeBytes }, { loader, translator }) => {
    const { codecName: codec, dataUnits, parityUnits } = schema;
    // Apache has validated the policy, with its own limit for the size of a cell.
    const policy = withEcPolicyName({
      id: nextEcPolicyId(translator.policies),
      codec,
      dataUnits,
      parityUnits,
      cellSizeBytes,
    });
    if (translator.policies.some(({ name }) => name === policy.name)) return;
    putEcPolicy(loader.view, policy, State.DISABLED);
    translator.policies = listEcPolicies(loader.view).map(({ policy }) => policy);
  },
  ENABLE_ERASURE_CODING_POLICY: settingPolicyState(State.ENABLED),
  DISABLE_ERASURE_CODING_POLICY: settingPolicyState(State.DISABLED),
  REMOVE_ERASURE_CODING_POLICY: settingPolicyState(State.REMOVED),
  ROLLING_UPGRADE_START: (_op, { loader }) => setApacheUpgrading(loader.view.writer, true),
  ROLLING_UPGRADE_FINALIZE: (_op, { loader }) => setApacheUpgrading(loader.view.writer, false),
  START_LOG_SEGMENT: nothing,
  END_LOG_SEGMENT: nothing,
};

function reserveStamp({ stamp }: { readonly stamp: number }, { loader, translator }: EditReplayContext): void {
  loader.reserve({ stamp: translator.stamp(stamp) });
}

function putPool({ pool }: Pick<EditOp<'ADD_CACHE_POOL'>, 'pool'>, { loader, translator }: EditReplayContext): void {
  importCachePool(loader.view.writer, pool, translator.note);
}

function settingPolicyState(state: State): (op: { readonly name: string }, replay: EditReplayContext) => void {
  return ({ name }, { loader }) => void loader.run(CommandKind.SET_EC_POLICY_STATE, { name, state });
}
