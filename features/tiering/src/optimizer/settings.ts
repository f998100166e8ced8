import { posix } from 'node:path';
import { LruCache } from '@rfs/base/collections';
import type { NamenodeCalls } from '@rfs/client/namenodes';
import { parseStorageSettings, STORAGE_SETTINGS_XATTR, type StorageSettings } from '@rfs/protocol/attributes';

/** A walk in depth-first order needs only the ancestors of a few files. */
const CACHED_DIRECTORIES = 1000;
/** The names of the root directory. */
const ROOTS = ['/', '/.reserved/raw'];

/** The settings that are set on the path itself. Throws FailureError. */
export async function explicitStorageSettings(namenodes: NamenodeCalls, src: string): Promise<StorageSettings> {
  const { xAttrs } = await namenodes.call('getXAttrs', { src, xAttrs: [] });
  const { namespace, name } = STORAGE_SETTINGS_XATTR;
  return parseStorageSettings(xAttrs.find((each) => each.namespace === namespace && each.name === name)?.value) ?? {};
}

/** Resolves the effective storage settings of paths. Directory settings are cached, so use one object per walk. */
export class StorageSettingsResolver {
  private readonly namenodes: NamenodeCalls;
  private readonly directories = new LruCache<string, StorageSettings>(CACHED_DIRECTORIES);

  constructor(namenodes: NamenodeCalls) {
    this.namenodes = namenodes;
  }

  /** Each field comes from the nearest inode that sets it. Throws FailureError. */
  async of(path: string): Promise<StorageSettings> {
    const own = await explicitStorageSettings(this.namenodes, path);
    if (ROOTS.includes(path)) return own;
    const parent = posix.dirname(path);
    const inherited = this.directories.get(parent) ?? (await this.of(parent));
    this.directories.set(parent, inherited);
    return { ...inherited, ...own };
  }
}
