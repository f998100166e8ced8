import { encodePath } from '../api/index.js';
import { currentRoute } from './router.js';

/** The file system path in a page's URL. */
export function filePathFromRoute(page: string): string {
  return decodeURIComponent(currentRoute.value.slice(page.length)).replace(/\/+$/, '') || '/';
}

/** Breadcrumbs: a path as the page heading, with each component linked to its directory. */
export function Breadcrumbs({ path, page }: { readonly path: string; readonly page: string }) {
  const parts = path.split('/').filter((part) => part !== '');
  return (
    <nav class="crumbs" aria-label="Breadcrumb">
      <h1>
        <a href={`${page}/`} aria-label="The root directory" aria-current={parts.length === 0 ? 'page' : undefined}>
          /
        </a>
        {parts.length === 0 && <span class="muted">the root directory</span>}
        {parts.map((part, index) => {
          const to = `/${parts.slice(0, index + 1).join('/')}`;
          const last = index === parts.length - 1;
          return (
            <span key={to}>
              <a href={`${page}${encodePath(to)}`} aria-current={last ? 'page' : undefined}>
                {part}
              </a>
              {last ? '' : '/'}
            </span>
          );
        })}
      </h1>
    </nav>
  );
}
