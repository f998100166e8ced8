import type { SimMember } from '../world/types.js';

/** Grants a worker's read from the present state, whatever this namenode knows of the leader. */
export function grantWithoutRouterBug({ running }: SimMember): void {
  const router = running?.server?.services.routing.router;
  if (router) router.admitWorkerRead = (method, context, sink, serve) => serve(method, undefined, context, sink);
}

/** Does not tell the workers of deleted rows, so they see a deletion only after the next flush. */
export function omitDeletedRowsBug({ running }: SimMember): void {
  const watchers = running?.machine.rowWatchers;
  for (const watcher of [...(watchers ?? [])]) {
    watchers?.delete(watcher);
    watchers?.add((key, value) => value !== undefined && watcher(key, value));
  }
}
