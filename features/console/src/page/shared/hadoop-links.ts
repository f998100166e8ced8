/**
 * The page for an address of Apache's web pages, which people have in their bookmarks and wikis. Undefined for all other
 * addresses.
 */
export function pageForHadoopLink(path: string, hash: string): string | undefined {
  if (path === '/explorer.html') {
    const directory = hash.slice(1).replaceAll('?', '%3F').replaceAll('#', '%23');
    return `/files${directory.startsWith('/') ? directory : '/'}`;
  }
  if (path !== '/dfshealth.html') return undefined;
  return hash.startsWith('#tab-datanode') ? '/datanodes' : '/';
}
