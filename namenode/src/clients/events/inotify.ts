import { type Codec, encoded } from '@rfs/base/bytes';
import { aclToProto, wholeAcl } from '@rfs/protocol/attributes';
import {
  AppendEventProto,
  CloseEventProto,
  CreateEventProto,
  type EventBatchProto,
  type EventProto,
  EventType,
  INodeType,
  MetadataUpdateEventProto,
  MetadataUpdateType,
  RenameEventProto,
  TruncateEventProto,
  UnlinkEventProto,
  type XAttrProto,
} from '@rfs/protocol/messages';
import { type FeedEvent, FeedFlag, FeedKind } from '../../namespace/index.js';

function eventOf<T>(type: EventType, codec: Codec<T>, message: T): EventProto {
  return { type, contents: encoded(codec, message) };
}

const INODE_TYPES: { readonly [K in FeedKind]?: INodeType } = {
  [FeedKind.MKDIR]: INodeType.I_TYPE_DIRECTORY,
  [FeedKind.CREATE]: INodeType.I_TYPE_FILE,
  [FeedKind.SYMLINK]: INodeType.I_TYPE_SYMLINK,
};

/**
 * An event in the form of Hadoop's inotify client (InotifyFSEditLogOpTranslator). Undefined for what HDFS does not
 * report: quotas, storage policies and inherited access control lists.
 */
function inotifyEvent({ kind, flags, path, timeMs, details }: FeedEvent): EventProto | undefined {
  const { mode = 0, owner = '', group = '', replication, target, lengthBytes = 0, blockSizeBytes } = details;
  switch (kind) {
    case FeedKind.MKDIR:
    case FeedKind.CREATE:
    case FeedKind.SYMLINK:
      return eventOf(EventType.EVENT_CREATE, CreateEventProto, {
        type: INODE_TYPES[kind] as INodeType,
        path,
        ctime: timeMs,
        ownerName: owner,
        groupName: group,
        perms: { perm: mode },
        replication: replication ?? 0,
        symlinkTarget: target,
        overwrite: (flags & FeedFlag.OVERWRITE) !== 0,
        defaultBlockSize: blockSizeBytes,
        erasureCoded: kind === FeedKind.CREATE ? (flags & FeedFlag.STRIPED) !== 0 : undefined,
      });
    case FeedKind.CLOSE: {
      // HDFS does not report the length after a concat.
      const fileSize = (flags & FeedFlag.JOINED) !== 0 ? -1 : lengthBytes;
      return eventOf(EventType.EVENT_CLOSE, CloseEventProto, { path, fileSize, timestamp: timeMs });
    }
    case FeedKind.APPEND:
      return eventOf(EventType.EVENT_APPEND, AppendEventProto, { path, newBlock: (flags & FeedFlag.NEW_BLOCK) !== 0 });
    case FeedKind.TRUNCATE:
      return eventOf(EventType.EVENT_TRUNCATE, TruncateEventProto, { path, fileSize: lengthBytes, timestamp: timeMs });
    case FeedKind.RENAME: {
      const renamed = { srcPath: path, destPath: details.destination ?? '', timestamp: timeMs };
      return eventOf(EventType.EVENT_RENAME, RenameEventProto, renamed);
    }
    case FeedKind.DELETE:
      return eventOf(EventType.EVENT_UNLINK, UnlinkEventProto, { path, timestamp: timeMs });
    default: {
      const update = metadataUpdate(kind, flags, details);
      const message = update && { acls: [], xAttrs: [], ...update, path };
      return message && eventOf(EventType.EVENT_METADATA, MetadataUpdateEventProto, message);
    }
  }
}

function metadataUpdate(
  kind: FeedKind,
  flags: number,
  { mode = 0, mtimeMs, atimeMs, replication, owner, group, acl = [], xattr }: FeedEvent['details'],
): (Partial<MetadataUpdateEventProto> & Pick<MetadataUpdateEventProto, 'type'>) | undefined {
  switch (kind) {
    case FeedKind.PERMISSION:
      return { type: MetadataUpdateType.META_TYPE_PERMS, perms: { perm: mode } };
    case FeedKind.OWNER:
      return { type: MetadataUpdateType.META_TYPE_OWNER, ownerName: owner, groupName: group };
    case FeedKind.TIMES:
      return { type: MetadataUpdateType.META_TYPE_TIMES, mtime: mtimeMs ?? -1, atime: atimeMs ?? -1 };
    case FeedKind.REPLICATION:
      return { type: MetadataUpdateType.META_TYPE_REPLICATION, replication };
    case FeedKind.ACL: {
      if ((flags & FeedFlag.INHERITED) !== 0) return undefined;
      const acls = (flags & FeedFlag.REMOVED) !== 0 ? [] : aclToProto(wholeAcl(mode, acl));
      return { type: MetadataUpdateType.META_TYPE_ACLS, acls };
    }
    case FeedKind.XATTR: {
      if (xattr === undefined) return undefined;
      const removed = (flags & FeedFlag.REMOVED) !== 0;
      const { name, value } = xattr;
      const proto = { namespace: xattr.namespace as XAttrProto['namespace'], name, value: removed ? undefined : value };
      return { type: MetadataUpdateType.META_TYPE_XATTRS, xAttrs: [proto], xAttrsRemoved: removed };
    }
    default:
      return undefined;
  }
}

/** The events of each log entry, without entries that have nothing for this client. */
export function inotifyBatches(events: readonly FeedEvent[]): EventBatchProto[] {
  const batches: { txid: number; events: EventProto[] }[] = [];
  for (const event of events) {
    const converted = inotifyEvent(event);
    if (converted === undefined) continue;
    const last = batches.at(-1);
    if (last?.txid === event.index) last.events.push(converted);
    else batches.push({ txid: event.index, events: [converted] });
  }
  return batches;
}
