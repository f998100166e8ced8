import type { ClientMethod } from '@rfs/protocol/service';
import {
  clusterCalls,
  corruptFileCalls,
  dfsAdminCalls,
  federationCalls,
  lostStorageCalls,
  metaSaveCalls,
  trialCalls,
} from '../admin/index.js';
import { type CallTraits, clientCalls, type Route } from '../clients/index.js';

/** The calls whose handlers are in the admin layer. */
export const adminCalls = {
  ...clusterCalls,
  ...trialCalls,
  ...lostStorageCalls,
  ...corruptFileCalls,
  ...dfsAdminCalls,
  ...federationCalls,
  ...metaSaveCalls,
};

/** The declarations of all calls. A method of ClientProtocol that is missing here does not compile. */
export const calls = { ...clientCalls, ...adminCalls } satisfies Record<ClientMethod, unknown>;

/** The methods for which every nameservice of a federation returns a partial result. */
export type GatheredMethod = {
  [M in ClientMethod]: (typeof calls)[M]['target'] extends 'ALL' ? M : never;
}[ClientMethod];

/** PERF: this is a Map, because an object with many names is slower to look up. */
const byMethod = new Map<string, unknown>(Object.entries(calls));

/** The route, the target and the audit rule of a method. */
export function callOf(method: ClientMethod): CallTraits {
  return byMethod.get(method) as CallTraits;
}

/** True for the routes of mutating calls, which in HDFS only the active namenode accepts. */
export function isChange(route: Route): boolean {
  return route === 'CHANGE' || route === 'AT_MOST_ONCE';
}

/** True for the routes of calls that only the leader serves, however current a follower is. */
export function needsLeader(route: Route): boolean {
  return route === 'LEADER' || isChange(route);
}
