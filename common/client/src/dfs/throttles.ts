import { FailureError } from '@rfs/base/failure';
import { parseThrottles, THROTTLES_XATTR } from '@rfs/protocol/attributes';
import { failure } from '@rfs/protocol/exceptions';
import { XAttrSetFlagProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

type Namenodes = Pick<NamenodeCalls, 'call'>;

/** The calls per second of the throttled users. Only for superusers. Throws FailureError. */
export async function getThrottles(namenodes: Namenodes): Promise<Map<string, number>> {
  try {
    const { xAttrs } = await namenodes.call('getXAttrs', { src: '/', xAttrs: [THROTTLES_XATTR] });
    return parseThrottles(xAttrs[0]?.value);
  } catch (error) {
    const code = error instanceof FailureError ? error.failure.code : undefined;
    if (code === 'XAttrNotFoundException') return new Map();
    if (code !== 'AccessControlException') throw error;
    throw new FailureError(failure(code, 'Only a superuser may list or change throttles'));
  }
}

/** Replaces all throttles. Only for superusers. Throws FailureError. */
export async function setThrottles(namenodes: Namenodes, rates: ReadonlyMap<string, number>): Promise<void> {
  const value = Buffer.from(JSON.stringify(Object.fromEntries(rates)));
  const flag = XAttrSetFlagProto.XATTR_CREATE | XAttrSetFlagProto.XATTR_REPLACE;
  await namenodes.call('setXAttr', { src: '/', xAttr: { ...THROTTLES_XATTR, value }, flag });
}
