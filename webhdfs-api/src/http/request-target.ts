import { decodePercent, parseQueryString, type RawQueryParameters } from './query.js';

export const WEBHDFS_PREFIX = '/webhdfs/v1';

/** True for a URL of WebHDFS. */
export function isWebHdfsUrl(url: string): boolean {
  return (
    url.startsWith(WEBHDFS_PREFIX) &&
    (url.length === WEBHDFS_PREFIX.length || '/?'.includes(url[WEBHDFS_PREFIX.length] as string))
  );
}

/** The path and the parameters in the first line of a request. */
export interface RequestTarget {
  /** The absolute, decoded path. */
  readonly path: string;
  readonly rawParameters: RawQueryParameters;
}

/** The path and the parameters of a URL below {@link WEBHDFS_PREFIX}; undefined when it is badly encoded or contains a NUL. */
export function parseRequestTarget(url: string): RequestTarget | undefined {
  const queryStart = url.indexOf('?');
  const rawPath = url.slice(WEBHDFS_PREFIX.length, queryStart < 0 ? undefined : queryStart);
  const path = decodePercent(rawPath);
  const parameters = parseQueryString(queryStart < 0 ? '' : url.slice(queryStart + 1));
  if (path === undefined || parameters === undefined || path.includes('\0')) return undefined;
  return { path: path === '' ? '/' : path, rawParameters: parameters };
}

/** Encodes a path for a URL. The same characters stay unchanged as with java.net.URI. */
export function encodePath(path: string): string {
  return encodeURI(path).replaceAll('?', '%3F').replaceAll('#', '%23');
}

/** The rule of DFSUtilClient.isValidName for paths in requests to a datanode. */
export function isValidHdfsPath(path: string): boolean {
  if (!path.startsWith('/')) return false;
  const parts = path.split('/');
  return parts.every((part, index) => {
    if (part === '..') return parts.length > 4 && parts[1] === '.reserved' && parts[2] === '.inodes';
    if (part === '.' || part.includes(':')) return false;
    return part !== '' || index === 0 || index === parts.length - 1;
  });
}
