import { aclEntryText, encodeXAttrValue, xattrText } from '@rfs/protocol/attributes';
import { storageTypeName } from '@rfs/protocol/messages';
import { type FeedEvent, FeedFlag, FeedKind, storagePolicyById } from '../../namespace/index.js';

const quote = JSON.stringify;

/**
 * An event as one line of JSON, as described in docs/guides/data/events.md. An empty path is one that the reader may
 * not know. `digest` is that of the file of a `close` event.
 *
 * PERF: the text of the usual events is put together here. JSON.stringify would take three times as long for an object.
 */
export function eventJson(event: FeedEvent, digest?: string): string {
  const { index, timeMs, path, kind, details } = event;
  const from = path === '' ? 'null' : quote(path);
  const to = details.destination === undefined ? '' : `,"destination":${quote(details.destination)}`;
  return `{"index":${index},"type":"${typeOf(kind)}","path":${from}${to},"time":${timeMs}${fieldsOf(event, digest)}}`;
}

function typeOf(kind: FeedKind): string {
  switch (kind) {
    case FeedKind.MKDIR:
      return 'mkdir';
    case FeedKind.CREATE:
    case FeedKind.SYMLINK:
      return 'create';
    case FeedKind.CLOSE:
      return 'close';
    case FeedKind.APPEND:
      return 'append';
    case FeedKind.RENAME:
      return 'rename';
    case FeedKind.DELETE:
      return 'delete';
    default:
      return 'attributes';
  }
}

/** The other fields, each with a comma before it. */
function fieldsOf({ kind, flags, details }: FeedEvent, digest: string | undefined): string {
  const { replication, target, lengthBytes, blockSizeBytes } = details;
  switch (kind) {
    case FeedKind.MKDIR:
      return accessOf(details);
    case FeedKind.CREATE: {
      const replaced = (flags & FeedFlag.REPLACED) !== 0 ? OVERWRITE : '';
      const striped = (flags & FeedFlag.STRIPED) !== 0 ? ',"erasureCoded":true' : '';
      return `${accessOf(details)},"replication":${replication},"blockSize":${blockSizeBytes}${striped}${replaced}`;
    }
    case FeedKind.SYMLINK:
      return `${accessOf(details)},"target":${quote(target)}`;
    case FeedKind.CLOSE:
      return digest === undefined ? `,"length":${lengthBytes}` : `,"length":${lengthBytes},"digest":"${digest}"`;
    case FeedKind.APPEND:
      return '';
    case FeedKind.RENAME:
      return `${(flags & FeedFlag.DIRECTORY) !== 0 ? DIRECTORY : ''}${(flags & FeedFlag.REPLACED) !== 0 ? OVERWRITE : ''}`;
    case FeedKind.DELETE:
      return (flags & FeedFlag.DIRECTORY) !== 0 ? DIRECTORY : '';
    default: {
      const fields = quote(attributesOf(kind, flags, details));
      return fields === '{}' ? '' : `,${fields.slice(1, -1)}`;
    }
  }
}

const OVERWRITE = ',"overwrite":true';
const DIRECTORY = ',"directory":true';

function accessOf({ owner, group, mode }: FeedEvent['details']): string {
  return `,"owner":${quote(owner)},"group":${quote(group)},"mode":"${mode?.toString(8)}"`;
}

/** The new values. Fields that are undefined are left out of the text. */
function attributesOf(kind: FeedKind, flags: number, details: FeedEvent['details']): object {
  switch (kind) {
    case FeedKind.TRUNCATE:
      return { length: details.lengthBytes };
    case FeedKind.TIMES:
      return { modified: details.mtimeMs, accessed: details.atimeMs };
    case FeedKind.ACL:
      return { mode: details.mode?.toString(8), acl: details.acl?.map(aclEntryText) };
    case FeedKind.XATTR: {
      const { xattr } = details;
      if (xattr === undefined) return {};
      const value = (flags & FeedFlag.REMOVED) !== 0 ? null : encodeXAttrValue(xattr.value, 'BASE64');
      return { xattr: { name: xattrText(xattr), value } };
    }
    case FeedKind.STORAGE_POLICY: {
      const { storagePolicy = 0 } = details;
      return { storagePolicy: storagePolicy === 0 ? null : storagePolicyById(storagePolicy).name };
    }
    case FeedKind.EC_POLICY:
      return { erasureCodingPolicy: details.ecPolicy || null };
    case FeedKind.QUOTA: {
      const { namespaceQuota, spaceQuotaBytes, storageType } = details;
      const type = storageType ? storageTypeName(storageType) : undefined;
      return { namespaceQuota, spaceQuota: spaceQuotaBytes, storageType: type };
    }
    default: {
      const { owner, group, replication, mode } = details;
      return { owner, group, mode: mode?.toString(8), replication };
    }
  }
}
