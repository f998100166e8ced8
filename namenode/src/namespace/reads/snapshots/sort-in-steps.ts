/** The number of items that one step sorts or merges. */
const STEP_ITEMS = 1024;

/** Returns a sorted copy of `items`. It is a stable merge sort, in which each `yield` ends a step of bounded cost. */
export function* sortInSteps<T>(items: readonly T[], compare: (a: T, b: T) => number): Generator<void, T[]> {
  if (items.length <= STEP_ITEMS) return items.toSorted(compare);
  const half = items.length >> 1;
  const left = yield* sortInSteps(items.slice(0, half), compare);
  yield;
  const right = yield* sortInSteps(items.slice(half), compare);
  const merged: T[] = [];
  for (let inLeft = 0, inRight = 0; merged.length < items.length;) {
    if (merged.length % STEP_ITEMS === 0) yield;
    const takesLeft =
      inRight === right.length || (inLeft < left.length && compare(left[inLeft] as T, right[inRight] as T) <= 0);
    merged.push((takesLeft ? left[inLeft++] : right[inRight++]) as T);
  }
  return merged;
}
