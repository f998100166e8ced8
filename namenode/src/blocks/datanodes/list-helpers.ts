/** Removes an item from an unordered list, if it is there. The last item takes its place. */
export function swapRemove<T>(list: T[], item: T): void {
  const at = list.indexOf(item);
  if (at < 0) return;
  const last = list.pop() as T;
  if (at < list.length) list[at] = last;
}

/** Removes an item from the unordered list of a key, and the key with its last item. */
export function removeFromMultimap<K, T>(lists: Map<K, T[]>, key: K, item: T): void {
  const list = lists.get(key) ?? [];
  swapRemove(list, item);
  if (list.length === 0) lists.delete(key);
}
