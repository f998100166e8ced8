// The mirror's paths are relative to the mirrored directory, whose own path is empty.

import { UNMIRRORED_TRASH_NAME } from '@rfs/protocol/attributes';

/**
 * The staging directory for new data. It is inside the target, and so in the same nameservice and encryption zone. No
 * snapshot of the mirror contains it.
 */
export const STAGING_DIRECTORY = '.rfs-mirror';

export const joinPath = (parent: string, name: string): string => (parent === '' ? name : `${parent}/${name}`);
export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
export const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
export const depthOf = (path: string): number => (path === '' ? 0 : path.split('/').length);

/** False for the staging directory and the trash at the top, and what is in them. */
export function isPathIncludedInMirror(path: string): boolean {
  const [top] = path.split('/', 1);
  return top !== STAGING_DIRECTORY && top !== UNMIRRORED_TRASH_NAME;
}
