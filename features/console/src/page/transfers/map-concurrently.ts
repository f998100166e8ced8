/** A running task, or a function that starts the task when its item is reached. */
type Work<Result> = Promise<Result> | (() => Promise<Result>);

/**
 * Processes several items concurrently, and yields the results in item order.
 * @param atOnce the maximum number of started items whose results have not been consumed
 */
export async function* mapConcurrentlyInOrder<Item, Result>(
  items: AsyncIterable<Item> | Iterable<Item>,
  atOnce: number,
  begin: (item: Item) => Work<Result>,
): AsyncGenerator<Result> {
  const begun: Work<Result>[] = [];
  for await (const item of items) {
    const work = begin(item);
    // A failure is reported when its item is reached.
    if (typeof work !== 'function') work.catch(() => undefined);
    begun.push(work);
    if (begun.length === atOnce) yield await resultOf(begun.shift() as Work<Result>);
  }
  for (const work of begun) yield await resultOf(work);
}

function resultOf<Result>(work: Work<Result>): Promise<Result> {
  return typeof work === 'function' ? work() : work;
}
