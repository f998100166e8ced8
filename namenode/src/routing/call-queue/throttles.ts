import { THROTTLES } from '@rfs/protocol/attributes';
import type { ClientMethod } from '@rfs/protocol/service';
import { rootXAttrs, type Tree } from '../../namespace/index.js';

/** The calls per second of the users whom an operator has throttled. */
export function throttlesIn(tree: Tree): Map<string, number> {
  return THROTTLES.entriesIn(rootXAttrs(tree));
}

/** True for the calls with which a throttle is changed or ended. */
export function mayEndThrottle(method: ClientMethod, request: unknown): boolean {
  const isAboutXAttrs = method === 'getXAttrs' || method === 'setXAttr' || method === 'removeXAttr';
  return isAboutXAttrs && (request as { readonly src: string }).src === '/';
}
