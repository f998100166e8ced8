/** Work that has begun, or what begins it at the item's turn. */
type Work<Result> = Promise<Result> | (() => Promise<Result>);

/**
 * Works on several items at a time, and gives the results in the order of the items.
 * @param atOnce how many items are begun whose results were not taken yet
 */
export async function* inOrder<Item, Result>(
  items: AsyncIterable<Item> | Iterable<Item>,
  atOnce: number,
  begin: (item: Item) => Work<Result>,
): AsyncGenerator<Result> {
  const begun: Work<Result>[] = [];
  for await (const item of items) {
    const work = begin(item);
    // A failure is told at the item's turn.
    if (typeof work !== 'function') work.catch(() => undefined);
    begun.push(work);
    if (begun.length === atOnce) yield await resultOf(begun.shift() as Work<Result>);
  }
  for (const work of begun) yield await resultOf(work);
}

function resultOf<Result>(work: Work<Result>): Promise<Result> {
  return typeof work === 'function' ? work() : work;
}
