import { findStoreDamage } from '../members/states.js';
import type { SimWorld } from '../world/types.js';

/** What keeps the remaining members from being healthy, with equal and intact states; undefined if nothing does. */
export function findIntegrityViolation({ members, gone }: SimWorld): string | undefined {
  const hashes = new Set<number>();
  for (const { id, running, isJournalNode } of members.filter((member) => !gone.has(member))) {
    if (running === undefined) return `${id} is down`;
    const { problem } = running.integrity.own;
    if (problem !== undefined) return problem;
    if (isJournalNode) continue;
    if (running.store.isSpoiled && findStoreDamage(running.store) !== undefined)
      return `${id} has not found its damage`;
    hashes.add(running.store.rowsHash);
  }
  return hashes.size > 1 ? 'the namenodes have different states' : undefined;
}
