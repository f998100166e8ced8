import { orThrow } from '@rfs/base/failure';
import { aclEntryText, parseAclSpec, parseXAttrName, wholeAcl, xattrText } from '@rfs/protocol/attributes';
import type { XAttrProto } from '@rfs/protocol/messages';
import type { AclEntry, AttributeCalls } from '../api/index.js';
import { bytesOf, checkInteger, invalidArgument, missing, Refusal, type Session, statsOf } from '../session/index.js';

/** The setuid and setgid bits. */
const SET_ID_BITS = 0o6000;

/** The implementation of AttributeCalls. */
export function attributeCalls(session: Session): AttributeCalls {
  const { client } = session;
  const { attributes } = client;
  return {
    stat: (path, options) =>
      session.call('stat', path, options, async (absolute) => {
        const status = await client.getFileInfo(absolute);
        if (status === undefined) throw missing();
        return statsOf(status);
      }),

    lstat: (path, options) =>
      session.call('lstat', path, options, async (absolute) => statsOf(await session.status(absolute))),

    access: (path, mode = 0, options = {}) =>
      session.call('access', path, options, async (absolute) => {
        // No policy of Ranger allows a check without access bits, so F_OK requests the status.
        if (checkInteger('mode', mode, 0, 7) !== 0) await client.checkAccess(absolute, mode);
        else if ((await client.getFileInfo(absolute)) === undefined) throw missing();
      }),

    chmod: (path, mode, options) =>
      session.call('chmod', path, options, (absolute) => {
        if (checkInteger('mode', mode) & SET_ID_BITS)
          throw new Refusal('ENOTSUP', 'HDFS has no setuid and setgid bits');
        return client.setPermission(absolute, mode & 0o1777);
      }),

    chown: (path, owner, group, options) =>
      session.call('chown', path, options, (absolute) =>
        client.setOwner(absolute, checkName('owner', owner), checkName('group', group)),
      ),

    utimes: (path, atime, mtime, options) =>
      session.call('utime', path, options, (absolute) =>
        client.setTimes(absolute, msOf('mtime', mtime), msOf('atime', atime)),
      ),

    getAcl: (path, options) =>
      session.call('getfacl', path, options, async (absolute) => {
        const [{ mode }, entries] = await Promise.all([session.status(absolute), attributes.aclEntries(absolute)]);
        return wholeAcl(mode, entries).map(aclEntryText) as AclEntry[];
      }),

    setAcl: (path, entries, options) =>
      session.call('setfacl', path, options, (absolute) => attributes.setAcl(absolute, parseAcl(entries, true))),

    modifyAcl: (path, entries, options) =>
      session.call('setfacl', path, options, (absolute) => attributes.modifyAcl(absolute, parseAcl(entries, true))),

    removeAclEntries: (path, entries, options) =>
      session.call('setfacl', path, options, (absolute) =>
        attributes.removeAclEntries(absolute, parseAcl(entries, false)),
      ),

    removeDefaultAcl: (path, options) =>
      session.call('setfacl', path, options, (absolute) => attributes.removeDefaultAcl(absolute)),

    removeAcl: (path, options) => session.call('setfacl', path, options, (absolute) => attributes.removeAcl(absolute)),

    getXattr: (path, name, options) =>
      session.call('getxattr', path, options, async (absolute) => {
        const [found] = await attributes.xattrs(absolute, [orThrow(parseXAttrName(name))]);
        if (found === undefined) throw new Refusal('ENODATA', `there is no attribute ${name}`);
        return xattrValue(found);
      }),

    getXattrs: (path, options) =>
      session.call('listxattr', path, options, async (absolute) =>
        Object.fromEntries((await attributes.xattrs(absolute)).map((xattr) => [xattrText(xattr), xattrValue(xattr)])),
      ),

    setXattr: (path, name, value, options) =>
      session.call('setxattr', path, options, (absolute) =>
        attributes.setXAttr(absolute, orThrow(parseXAttrName(name, bytesOf(value)))),
      ),

    removeXattr: (path, name, options) =>
      session.call('removexattr', path, options, (absolute) =>
        attributes.removeXAttr(absolute, orThrow(parseXAttrName(name))),
      ),
  };
}

function checkName(argument: string, name: string | undefined): string | undefined {
  if (name === undefined || typeof name === 'string') return name;
  throw invalidArgument(argument, name, 'a name, because HDFS has no numeric ids');
}

function msOf(argument: string, time: Date | number): number {
  return checkInteger(argument, typeof time === 'number' ? Math.round(time * 1000) : Number(time));
}

function parseAcl(entries: readonly AclEntry[], withAccess: boolean) {
  return orThrow(parseAclSpec(entries.join(), withAccess));
}

function xattrValue({ value }: XAttrProto): Buffer {
  return Buffer.from(value ?? []);
}
