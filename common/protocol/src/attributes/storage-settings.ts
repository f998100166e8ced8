import { XAttrProto_XAttrNamespaceProto as Namespace } from '../messages/index.js';
import { parseJsonXAttr } from './json.js';

/** The attribute with an inode's storage settings. As with a storage policy, setting it requires write permission. */
export const STORAGE_SETTINGS_XATTR = { namespace: Namespace.USER, name: 'rfs.storage' } as const;

export const COMPRESSIONS = ['lz4', 'none'] as const;
export type Compression = (typeof COMPRESSIONS)[number];

/** How the replicas at and below an inode are stored on disk. An omitted field is inherited. */
export interface StorageSettings {
  readonly compression?: Compression;
  readonly dedup?: boolean;
}

/** The settings in the value of STORAGE_SETTINGS_XATTR, which is JSON; undefined for any other value. */
export function parseStorageSettings(value: Uint8Array | undefined): StorageSettings | undefined {
  const fields = parseJsonXAttr(value);
  const { compression, dedup, ...rest } = fields;
  const isValid =
    (compression !== undefined || dedup !== undefined) &&
    (compression === undefined || COMPRESSIONS.includes(compression as Compression)) &&
    (dedup === undefined || typeof dedup === 'boolean') &&
    Object.keys(rest).length === 0;
  return isValid ? fields : undefined;
}
