import { isFailure } from '@rfs/base/failure';
import { parseThrottles, THROTTLES_XATTR } from '@rfs/protocol/attributes';
import type { ClientMethod } from '@rfs/protocol/service';
import { getXAttrs, NOBODY, type Tree } from '../../namespace/index.js';

/** The calls per second of the users whom an operator has throttled. */
export function throttlesIn(tree: Tree): Map<string, number> {
  const found = getXAttrs(tree, NOBODY, '/', [THROTTLES_XATTR]);
  return parseThrottles(isFailure(found) ? undefined : found[0]?.value);
}

/** True for the calls with which a throttle is ended. */
export function mayEndThrottle(method: ClientMethod, request: unknown): boolean {
  return (method === 'getXAttrs' || method === 'setXAttr') && (request as { readonly src: string }).src === '/';
}
