import type { AclAndXAttrApi } from '../filesystems/contract.js';
import type { PathItem } from '../model/path-item.js';
import { PathError } from './errors.js';

/** The access control lists and extended attributes of the item's filesystem. Throws if it does not support them. */
export function aclAndXAttrApiOf(item: PathItem): AclAndXAttrApi {
  const { attributes } = item.files;
  if (attributes === undefined) throw new PathError(item.toString(), 'Operation not supported');
  return attributes;
}
