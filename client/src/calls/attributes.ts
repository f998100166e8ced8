import { orThrow } from '@rfs/base/failure';
import {
  aclFromModeAndEntries,
  formatAclEntry,
  formatXAttrName,
  parseAclSpec,
  parseXAttrName,
} from '@rfs/protocol/attributes';
import type { XAttrProto } from '@rfs/protocol/messages';
import type { AclEntry, AttributeCalls } from '../api/index.js';
import {
  checkInteger,
  checkMode,
  ErrnoRefusal,
  fetchFileStatus,
  fileNotFoundError,
  invalidArgument,
  PLACEHOLDER_OWNER_ID,
  type Session,
  toBytes,
  toNodeStats,
} from '../session/index.js';
import { followLinks } from './links.js';

/** The setuid and setgid bits. */
const SET_ID_BITS = 0o6000;

/** The implementation of AttributeCalls. */
export function attributeCalls(session: Session): AttributeCalls {
  return {
    stat: (path, options) =>
      session.call('stat', path, options, async (absolute, client) =>
        toNodeStats(await followLinks(session, client, absolute)),
      ),

    lstat: (path, options) =>
      session.call('lstat', path, options, async (absolute, client) =>
        toNodeStats(await fetchFileStatus(client, absolute)),
      ),

    access: (path, mode = 0, options = {}) =>
      session.call('access', path, options, async (absolute, client) => {
        // Ranger denies a check without access bits, so F_OK requests the file status instead.
        if (checkInteger('mode', mode, 0, 7) !== 0) await client.checkAccess(absolute, mode);
        else if ((await client.getFileInfo(absolute)) === undefined) throw fileNotFoundError();
      }),

    chmod: (path, mode, options) =>
      session.call('chmod', path, options, (absolute, client) => {
        const bits = checkMode(mode);
        if (bits & SET_ID_BITS) throw new ErrnoRefusal('ENOTSUP', 'HDFS has no setuid and setgid bits');
        return client.setPermission(absolute, bits & 0o1777);
      }),

    chown: (path, owner, group, options) =>
      session.call('chown', path, options, async (absolute, client) => {
        const names = [checkName('owner', owner), checkName('group', group)] as const;
        if (names.some((name) => name !== undefined)) await client.setOwner(absolute, names[0], names[1]);
        else await fetchFileStatus(client, absolute);
      }),

    utimes: (path, atime, mtime, options) =>
      session.call('utime', path, options, (absolute, client) =>
        client.setTimes(absolute, msOf('mtime', mtime), msOf('atime', atime)),
      ),

    getAcl: (path, options) =>
      session.call('getfacl', path, options, async (absolute, client) => {
        const [{ mode }, entries] = await Promise.all([
          fetchFileStatus(client, absolute),
          client.attributes.aclEntries(absolute),
        ]);
        return aclFromModeAndEntries(mode, entries).map(formatAclEntry) as AclEntry[];
      }),

    setAcl: (path, entries, options) =>
      session.call('setfacl', path, options, (absolute, client) =>
        client.attributes.setAcl(absolute, parseAcl(entries, true)),
      ),

    modifyAcl: (path, entries, options) =>
      session.call('setfacl', path, options, (absolute, client) =>
        client.attributes.modifyAcl(absolute, parseAcl(entries, true)),
      ),

    removeAclEntries: (path, entries, options) =>
      session.call('setfacl', path, options, (absolute, client) =>
        client.attributes.removeAclEntries(absolute, parseAcl(entries, false)),
      ),

    removeDefaultAcl: (path, options) =>
      session.call('setfacl', path, options, (absolute, client) => client.attributes.removeDefaultAcl(absolute)),

    removeAcl: (path, options) =>
      session.call('setfacl', path, options, (absolute, client) => client.attributes.removeAcl(absolute)),

    getXattr: (path, name, options) =>
      session.call('getxattr', path, options, async (absolute, client) => {
        const [found] = await client.attributes.xattrs(absolute, [orThrow(parseXAttrName(name))]);
        if (found === undefined) throw new ErrnoRefusal('ENODATA', `there is no attribute ${name}`);
        return xattrValue(found);
      }),

    getXattrs: (path, options) =>
      session.call('listxattr', path, options, async (absolute, client) =>
        Object.fromEntries(
          (await client.attributes.xattrs(absolute)).map((xattr) => [formatXAttrName(xattr), xattrValue(xattr)]),
        ),
      ),

    setXattr: (path, name, value, options) =>
      session.call('setxattr', path, options, (absolute, client) =>
        client.attributes.setXAttr(absolute, orThrow(parseXAttrName(name, toBytes(value)))),
      ),

    removeXattr: (path, name, options) =>
      session.call('removexattr', path, options, (absolute, client) =>
        client.attributes.removeXAttr(absolute, orThrow(parseXAttrName(name))),
      ),
  };
}

/** Validates a new owner or group name. Returns undefined if it is to remain unchanged. */
function checkName(argument: string, name: string | number | undefined): string | undefined {
  if (name === undefined || typeof name === 'string') return name;
  if (name === -1 || name === PLACEHOLDER_OWNER_ID) return undefined;
  if (typeof name !== 'number') throw invalidArgument(argument, name, 'a name');
  throw new ErrnoRefusal('ENOTSUP', `HDFS has no numeric ids, so the ${argument} must be a name and not ${name}`);
}

function msOf(argument: string, time: Date | number | string): number {
  return checkInteger(argument, typeof time === 'object' ? Number(time) : Math.round(Number(time) * 1000));
}

function parseAcl(entries: readonly AclEntry[], withAccess: boolean) {
  return orThrow(parseAclSpec(entries.join(), withAccess));
}

function xattrValue({ value }: XAttrProto): Buffer {
  return Buffer.from(value ?? []);
}
