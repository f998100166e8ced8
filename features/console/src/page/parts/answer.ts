import { useEffect, useState } from 'preact/hooks';
import { textOf } from '../api/index.js';

interface Answer<T> {
  /** The last answer; it stays while the same thing is asked again. */
  readonly value: T | undefined;
  readonly failure: string | undefined;
}

/**
 * Asks when the page appears, and again whenever something in `about` changes.
 * @param about the first entry says what is asked about: when it changes, the old answer goes at once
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
