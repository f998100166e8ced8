import { USER_THROTTLE_TABLE } from '@rfs/protocol/attributes';
import type { ClientMethod } from '@rfs/protocol/service';
import { type InodeTree, rootXAttrs } from '../../namespace/index.js';

/** The calls per second of the users whom an operator has throttled. */
export function readUserRateLimits(tree: InodeTree): Map<string, number> {
  return USER_THROTTLE_TABLE.entriesIn(rootXAttrs(tree));
}

/** True for the calls with which a throttle is changed or ended. */
export function isThrottleAdminCall(method: ClientMethod, request: unknown): boolean {
  const isAboutXAttrs = method === 'getXAttrs' || method === 'setXAttr' || method === 'removeXAttr';
  return isAboutXAttrs && (request as { readonly src: string }).src === '/';
}
