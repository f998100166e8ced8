import type { ComponentType } from 'preact';
import { useRequest } from './use-request.js';

const loads: (() => Promise<unknown>)[] = [];

/** A component whose code is fetched when it is shown for the first time, or by {@link preloadLazyComponents}. */
export function lazyComponent<Props extends object>(load: () => Promise<ComponentType<Props>>): ComponentType<Props> {
  loads.push(load);
  return function Later(props: Props) {
    const { value: Found, failure } = useRequest(load, []);
    if (failure !== undefined) return <p class="failure">{failure}</p>;
    return Found === undefined ? null : <Found {...props} />;
  };
}

/**
 * Fetches the code of everything that was not shown yet. Code comes only from the namenode that sent the page, and this
 * one may stop while the page is open. A fetch that fails is tried again when the component is shown.
 */
export async function preloadLazyComponents(): Promise<void> {
  // A loaded module may register further loads, which this loop also visits.
  for (const load of loads) await load().catch(() => undefined);
}
