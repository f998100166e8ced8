import type { BalancingTask, StorageGroup, UtilizationClasses } from './model.js';

type Fits = (left: StorageGroup, right: StorageGroup) => boolean;

const sameRack: Fits = (left, right) => left.node.rack === right.node.rack;
const anyOther: Fits = (left, right) => left.node !== right.node;

/**
 * Pairs source and target storage groups, and decides how many bytes move between them (Balancer.chooseStorageGroups).
 * Pairs on the same rack come first, because they need the least network traffic. In each round, `over` groups are
 * paired first with `under` groups and then with `below` groups. Then the remaining `under` groups receive from `above`
 * groups.
 */
export function pairStorageGroups(classes: UtilizationClasses): BalancingTask[] {
  const tasks: BalancingTask[] = [];
  for (const fits of [sameRack, anyOther]) {
    pair(classes.over, classes.under, fits, tasks, false);
    pair(classes.over, classes.below, fits, tasks, false);
    pair(classes.under, classes.above, fits, tasks, true);
  }
  return tasks;
}

/** @param reversed if true, `groups` are the targets and `candidates` are the sources */
function pair(
  groups: readonly StorageGroup[],
  candidates: readonly StorageGroup[],
  fits: Fits,
  tasks: BalancingTask[],
  reversed: boolean,
): void {
  for (const group of groups) {
    for (const candidate of candidates) {
      if (group.leftBytes <= 0) break;
      if (candidate.leftBytes <= 0 || candidate.type !== group.type || !fits(group, candidate)) continue;
      const bytes = Math.min(group.leftBytes, candidate.leftBytes);
      group.plannedBytes += bytes;
      candidate.plannedBytes += bytes;
      const [source, target] = reversed ? [candidate, group] : [group, candidate];
      tasks.push({ source, target, leftBytes: bytes });
    }
  }
}
