import type { ClientMethod } from '@rfs/protocol/service';
import {
  clusterCalls,
  corruptFileCalls,
  dfsAdminCalls,
  federationCalls,
  lostStorageCalls,
  metaSaveCalls,
  migrationTrialCalls,
} from '../admin/index.js';
import { type CallRouteKind, type CallTraits, clientCalls } from '../clients/index.js';

/** The calls whose handlers are in the admin layer. */
export const adminCalls = {
  ...clusterCalls,
  ...migrationTrialCalls,
  ...lostStorageCalls,
  ...corruptFileCalls,
  ...dfsAdminCalls,
  ...federationCalls,
  ...metaSaveCalls,
};

/** The declarations of all calls. A method of ClientProtocol that is missing here does not compile. */
export const allCallDeclarations = { ...clientCalls, ...adminCalls } satisfies Record<ClientMethod, unknown>;

/** The methods for which every nameservice of a federation returns a partial result. */
export type ScatterGatherMethod = {
  [M in ClientMethod]: (typeof allCallDeclarations)[M]['target'] extends 'ALL' ? M : never;
}[ClientMethod];

/** PERF: this is a Map, because an object with many names is slower to look up. */
const byMethod = new Map<string, unknown>(Object.entries(allCallDeclarations));

/** The route, the target and the audit rule of a method. */
export function callTraitsOf(method: ClientMethod): CallTraits {
  return byMethod.get(method) as CallTraits;
}

/** True for the routes of mutating calls, which in HDFS only the active namenode accepts. */
export function isMutatingRoute(route: CallRouteKind): boolean {
  return route === 'CHANGE' || route === 'AT_MOST_ONCE';
}

/** True for the routes of calls that only the leader serves, however current a follower is. */
export function needsLeader(route: CallRouteKind): boolean {
  return route === 'LEADER' || isMutatingRoute(route);
}
