import { encodePath } from '../api/index.js';

/** A path that leads to its page. */
export function FileLink({ path }: { readonly path: string }) {
  return (
    <a href={`/files${encodePath(path)}`} title={path}>
      {path}
    </a>
  );
}
