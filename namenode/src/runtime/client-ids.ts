import { createHash } from 'node:crypto';
import type { CallContext } from '@rfs/protocol/service';

/** PERF: the calls of a connection share the array with their client id. */
const known = new WeakMap<Uint8Array, { readonly user: string; readonly id: Uint8Array }>();

/**
 * The id under which the retry cache keeps the answers of a client. It depends on the user, if they are proven. So who
 * learns the id of another user's client can neither read its answers nor plant any. HDFS uses the id alone.
 */
export function retryIdOf({ clientId, user, authMethod }: CallContext): Uint8Array {
  if (authMethod === 'SIMPLE') return clientId;
  const last = known.get(clientId);
  if (last?.user === user) return last.id;
  const id = createHash('sha256').update(clientId).update(user).digest().subarray(0, clientId.length);
  known.set(clientId, { user, id });
  return id;
}
