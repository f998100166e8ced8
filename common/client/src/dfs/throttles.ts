import { FailureError } from '@rfs/base/failure';
import { USER_THROTTLE_TABLE } from '@rfs/protocol/attributes';
import { refusalError } from '@rfs/protocol/exceptions';
import { XAttrSetFlagProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

type Namenodes = Pick<NamenodeCalls, 'call'>;

/** The calls per second of the throttled users. Only for superusers. Throws FailureError. */
export async function getUserThrottles(namenodes: Namenodes): Promise<Map<string, number>> {
  try {
    // A listing would silently omit the throttles for ordinary users, whereas a request by name is refused.
    await namenodes.call('getXAttrs', { src: '/', xAttrs: [USER_THROTTLE_TABLE.xattr('')] });
  } catch (error) {
    const code = error instanceof FailureError ? error.failure.code : undefined;
    if (code === 'AccessControlException') throw refusalError(code, 'Only a superuser may list or change throttles');
    if (code !== 'XAttrNotFoundException') throw error;
  }
  return USER_THROTTLE_TABLE.entriesIn((await namenodes.call('getXAttrs', { src: '/', xAttrs: [] })).xAttrs);
}

/**
 * Limits the calls per second of one user, or removes the limit if `rate` is undefined. Only for superusers. Throws
 * FailureError.
 */
export async function setUserThrottle(namenodes: Namenodes, user: string, rate: number | undefined): Promise<void> {
  const request = { src: '/', xAttr: USER_THROTTLE_TABLE.xattr(user, rate) };
  const flag = XAttrSetFlagProto.XATTR_CREATE | XAttrSetFlagProto.XATTR_REPLACE;
  await (rate === undefined
    ? namenodes.call('removeXAttr', request)
    : namenodes.call('setXAttr', { ...request, flag }));
}
