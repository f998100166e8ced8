import { computed, signal } from '@preact/signals';
import { pageForHadoopLink } from './hadoop-links.js';

const place = signal(here());

/** The path of the page, still encoded, such as `/files/a%20b`. */
export const currentRoute = computed(() => place.value.path);

/** The parameters in the address of the page. */
export const routeSearchParams = computed(() => new URLSearchParams(place.value.search));

/** Goes to another page of the console. */
export function navigate(to: string, replace = false): void {
  if (replace) history.replaceState(null, '', to);
  else history.pushState(null, '', to);
  place.value = here();
}

/** Handles the console's internal links without a page reload. */
export function interceptLinkClicks(): void {
  addEventListener('popstate', () => {
    place.value = here();
  });
  document.addEventListener('click', (event) => {
    const link = (event.target as Element).closest?.('a');
    if (link === null || event.defaultPrevented || event.button !== 0) return;
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    if (link.origin !== location.origin || link.hasAttribute('download') || link.target !== '') return;
    event.preventDefault();
    navigate(link.pathname + link.search);
  });
}

function here(): { readonly path: string; readonly search: string } {
  const page = pageForHadoopLink(location.pathname, location.hash);
  if (page !== undefined) history.replaceState(null, '', `${page}${location.search}`);
  return { path: location.pathname, search: location.search };
}
