import { useEffect, useState } from 'preact/hooks';
import { textOf } from '../api/index.js';

interface Answer<T> {
  /** The last response. It is kept while the same request is repeated. */
  readonly value: T | undefined;
  readonly failure: string | undefined;
}

/**
 * Sends a request when the component is mounted, and again whenever an item of `about` changes.
 * @param about the first item identifies the subject: when it changes, the old response is discarded immediately
 */
export function useAnswer<T>(question: () => Promise<T>, about: readonly unknown[]): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T> & { readonly about: unknown }>();
  useEffect(() => {
    let current = true;
    const show = (found: Answer<T>) => current && setAnswer({ ...found, about: about[0] });
    question().then(
      (value) => show({ value, failure: undefined }),
      (error) => show({ value: undefined, failure: textOf(error) }),
    );
    return () => {
      current = false;
    };
  }, about);
  return answer !== undefined && answer.about === about[0] ? answer : { value: undefined, failure: undefined };
}
