import { useEffect, useState } from 'preact/hooks';
import { errorMessageOf } from '../api/index.js';

interface RequestState<T> {
  /** The last response. It is kept while the same request is repeated. */
  readonly value: T | undefined;
  readonly failure: string | undefined;
}

/**
 * Sends a request when the component is mounted, and again whenever an item of `about` changes.
 * @param about the first item identifies the subject: when it changes, the old response is discarded immediately
 */
export function useRequest<T>(request: () => Promise<T>, about: readonly unknown[]): RequestState<T> {
  const [state, setState] = useState<RequestState<T> & { readonly about: unknown }>();
  useEffect(() => {
    let isCurrent = true;
    const show = (found: RequestState<T>) => isCurrent && setState({ ...found, about: about[0] });
    request().then(
      (value) => show({ value, failure: undefined }),
      (error) => show({ value: undefined, failure: errorMessageOf(error) }),
    );
    return () => {
      isCurrent = false;
    };
  }, about);
  return state !== undefined && state.about === about[0] ? state : { value: undefined, failure: undefined };
}
