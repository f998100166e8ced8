import { XAttrProto_XAttrNamespaceProto as XAttrNamespace } from '../messages/index.js';
import { fieldsOf } from './json.js';

/**
 * The attribute of `/` with the users whom an operator has throttled. So every namenode has them, also after a restart.
 * The value is a JSON object with the calls per second of each.
 */
export const THROTTLES_XATTR = { namespace: XAttrNamespace.TRUSTED, name: 'rfs.throttles', value: undefined };

/** The calls per second by user. The attribute may have been set manually, so what is not a rate is left out. */
export function parseThrottles(value: Uint8Array | undefined): Map<string, number> {
  const isRate = (field: [string, unknown]): field is [string, number] => typeof field[1] === 'number' && field[1] >= 1;
  return new Map(Object.entries(fieldsOf(value)).filter(isRate));
}
