// Arguments are on the stack, so `Math.max(...list)` and `push(...list)` throw from about 120,000 items on.
// maxOf, minOf and pushAll do not.

/** The largest number, like `Math.max`: -Infinity for none, NaN if one is NaN. */
export function maxOf(numbers: Iterable<number>): number {
  let max = Number.NEGATIVE_INFINITY;
  for (const number of numbers) max = Math.max(max, number);
  return max;
}

/** The smallest number, like `Math.min`: Infinity for none, NaN if one is NaN. */
export function minOf(numbers: Iterable<number>): number {
  let min = Number.POSITIVE_INFINITY;
  for (const number of numbers) min = Math.min(min, number);
  return min;
}

/** Appends `items`, which must not be `list` itself, to `list`. */
export function pushAll<T>(list: T[], items: Iterable<T>): void {
  for (const item of items) list.push(item);
}

/** Adds an item to the list of a key. */
export function addToMultimap<K, T>(lists: Map<K, T[]>, key: K, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** Binary search: the index of the first element that passes a monotonic test, or the length if none does. */
export function binarySearchFirst<T>(sorted: readonly T[], passes: (element: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (passes(sorted[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}
