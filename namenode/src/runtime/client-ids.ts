import { createHash } from 'node:crypto';
import type { CallContext } from '@rfs/protocol/service';

/** PERF: a cache keyed by the client id's byte array, which all calls of a connection share. */
const known = new WeakMap<Uint8Array, { readonly user: string; readonly id: Uint8Array }>();

/**
 * The id under which the retry cache keeps a client's responses. For an authenticated user, the id also depends on the
 * user name. So an attacker who learns the client id of another user can neither read nor forge that client's cached
 * responses. HDFS uses the client id alone.
 */
export function retryCacheClientIdOf({ clientId, user, authMethod }: CallContext): Uint8Array {
  if (authMethod === 'SIMPLE') return clientId;
  const last = known.get(clientId);
  if (last?.user === user) return last.id;
  const id = createHash('sha256').update(clientId).update(user).digest().subarray(0, clientId.length);
  known.set(clientId, { user, id });
  return id;
}
