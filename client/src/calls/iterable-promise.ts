/** A promise of an iterable, over which `for await` can also loop without an `await` before it. */
export function iterablePromise<T, Result extends AsyncIterable<T>>(
  promise: Promise<Result & AsyncIterable<T>>,
): Promise<Result> & AsyncIterable<T> {
  return Object.assign(promise, {
    async *[Symbol.asyncIterator]() {
      yield* await promise;
    },
  });
}
