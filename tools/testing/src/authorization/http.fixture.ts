import type { Answer } from './answer.fixture.js';
import { ADMINISTRATORS, NO_FILE, type Rows, rowsOf } from './row.fixture.js';
import { CODING_POLICY, type Site, USER } from './site.fixture.js';
import { FILE, LINK, SECOND_FILE, SNAPSHOT, SUBDIRECTORY, type Tree, XATTR } from './tree.fixture.js';

export type Request = readonly [method: string, target: string, json?: object];

async function send(site: Site, [method, target, json]: Request): Promise<Answer> {
  const body = json && { body: JSON.stringify(json) };
  const headers = { 'x-xsrf-header': '1', 'content-type': json ? 'application/json' : 'application/octet-stream' };
  const response = await site.fetch(target, { method, headers, ...body });
  const text = `${[...response.headers].join(' ')} ${Buffer.from(await response.arrayBuffer()).toString('latin1')}`;
  // fsck has sent its status before it meets the denial.
  const isDenied = response.status === 403 ? text.includes('AccessControlException') : /denied.*FAILED/s.test(text);
  const isDone = response.ok && !/Fsck on path .* FAILED/.test(text);
  return { outcome: isDenied ? 'denied' : isDone ? 'done' : `status ${response.status}`, text };
}

export const { read, change, filtered } = rowsOf(send);
export const all = (reason: string, names: string): Rows =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, reason]));

/** An operation of WebHDFS on an entry of the tree's directory. The empty name is the directory itself. */
const op =
  (method: string, name: string, query: string | ((tree: Tree) => string)) =>
  (tree: Tree): Request => [
    method,
    `/webhdfs/v1${tree.dir}${name && `/${name}`}?op=${typeof query === 'string' ? query : query(tree)}`,
  ];
const XATTR_NAME = `xattr.name=user.${XATTR.name}`;
const DIFF = `oldsnapshotname=${SNAPSHOT}&snapshotname=`;

/** By the names in the table of WebHDFS's operations. */
export const WEBHDFS_ROWS: Rows = {
  OPEN: read('file', op('GET', FILE, 'OPEN'), 'content'),
  GETFILECHECKSUM: read('file', op('GET', FILE, 'GETFILECHECKSUM')),
  GETFILEBLOCKLOCATIONS: read('file', op('GET', FILE, 'GETFILEBLOCKLOCATIONS')),
  GET_BLOCK_LOCATIONS: read('file', op('GET', FILE, 'GET_BLOCK_LOCATIONS')),
  CHECKACCESS: read('file', op('GET', FILE, 'CHECKACCESS&fsaction=r--')),
  GETXATTRS: read('file', op('GET', FILE, 'GETXATTRS&encoding=text'), 'attribute'),
  GETECPOLICY: read('file', op('GET', FILE, 'GETECPOLICY')),
  GETSTORAGEPOLICY: read('file', op('GET', FILE, 'GETSTORAGEPOLICY')),
  LISTXATTRS: read('status', op('GET', FILE, 'LISTXATTRS')),
  GETFILESTATUS: read('status', op('GET', FILE, 'GETFILESTATUS')),
  GETACLSTATUS: read('status', op('GET', FILE, 'GETACLSTATUS'), 'aclName'),
  GETLINKTARGET: read('status', op('GET', LINK, 'GETLINKTARGET'), 'linkTarget'),
  GETFILELINKSTATUS: read('status', op('GET', LINK, 'GETFILELINKSTATUS'), 'linkTarget'),
  LISTSTATUS: read('directory', op('GET', '', 'LISTSTATUS'), 'name'),
  LISTSTATUS_BATCH: read('directory', op('GET', '', 'LISTSTATUS_BATCH'), 'name'),
  GETCONTENTSUMMARY: read('directory', op('GET', '', 'GETCONTENTSUMMARY')),
  GETQUOTAUSAGE: read('directory', op('GET', '', 'GETQUOTAUSAGE')),
  GETSNAPSHOTLIST: read('directory', op('GET', '', 'GETSNAPSHOTLIST')),
  GETSNAPSHOTDIFF: read('directory', op('GET', '', `GETSNAPSHOTDIFF&${DIFF}`), 'name'),
  GETSNAPSHOTDIFFLISTING: read('directory', op('GET', '', `GETSNAPSHOTDIFFLISTING&${DIFF}`), 'name'),
  GETSNAPSHOTTABLEDIRECTORYLIST: filtered(op('GET', '', 'GETSNAPSHOTTABLEDIRECTORYLIST')),
  GETTRASHROOT: filtered(op('GET', FILE, 'GETTRASHROOT')),
  GETTRASHROOTS: filtered(op('GET', '', 'GETTRASHROOTS')),

  CREATE: change('file', op('PUT', FILE, 'CREATE&overwrite=true')),
  APPEND: change('file', op('POST', FILE, 'APPEND')),
  TRUNCATE: change('file', op('POST', FILE, 'TRUNCATE&newlength=0')),
  CONCAT: change(
    'file',
    op('POST', FILE, ({ dir }) => `CONCAT&sources=${dir}/${SECOND_FILE}`),
  ),
  RENAME: change(
    'file',
    op('PUT', SECOND_FILE, ({ out }) => `RENAME&destination=${out}/f`),
  ),
  SETREPLICATION: change('file', op('PUT', FILE, 'SETREPLICATION&replication=2')),
  SETTIMES: change('file', op('PUT', FILE, 'SETTIMES&modificationtime=1')),
  SETXATTR: change('file', op('PUT', FILE, `SETXATTR&${XATTR_NAME}&xattr.value=x&flag=REPLACE`)),
  REMOVEXATTR: change('file', op('PUT', FILE, `REMOVEXATTR&${XATTR_NAME}`)),
  SETSTORAGEPOLICY: change('file', op('PUT', FILE, 'SETSTORAGEPOLICY&storagepolicy=COLD')),
  UNSETSTORAGEPOLICY: change('file', op('POST', FILE, 'UNSETSTORAGEPOLICY')),
  SATISFYSTORAGEPOLICY: change('file', op('PUT', FILE, 'SATISFYSTORAGEPOLICY')),
  SETPERMISSION: change('status', op('PUT', FILE, 'SETPERMISSION&permission=707')),
  SETOWNER: change('status', op('PUT', FILE, `SETOWNER&owner=${USER}`)),
  MODIFYACLENTRIES: change('status', op('PUT', FILE, 'MODIFYACLENTRIES&aclspec=user:accomplice:rwx')),
  REMOVEACLENTRIES: change('status', op('PUT', FILE, 'REMOVEACLENTRIES&aclspec=user:accomplice:')),
  SETACL: change('status', op('PUT', FILE, 'SETACL&aclspec=user::rwx,group::rwx,other::rwx')),
  REMOVEACL: change('status', op('PUT', FILE, 'REMOVEACL')),
  REMOVEDEFAULTACL: change('status', op('PUT', SUBDIRECTORY, 'REMOVEDEFAULTACL')),
  MKDIRS: change('directory', op('PUT', 'new', 'MKDIRS')),
  DELETE: change('directory', op('DELETE', SUBDIRECTORY, 'DELETE&recursive=true')),
  CREATESYMLINK: change('directory', op('PUT', 'new', 'CREATESYMLINK&destination=/')),
  SETECPOLICY: change('directory', op('PUT', SUBDIRECTORY, `SETECPOLICY&ecpolicy=${CODING_POLICY}`)),
  UNSETECPOLICY: change('directory', op('POST', SUBDIRECTORY, 'UNSETECPOLICY')),
  CREATESNAPSHOT: change('directory', op('PUT', '', 'CREATESNAPSHOT&snapshotname=new')),
  RENAMESNAPSHOT: change('directory', op('PUT', '', `RENAMESNAPSHOT&${DIFF}new`)),
  DELETESNAPSHOT: change('directory', op('DELETE', '', `DELETESNAPSHOT&snapshotname=${SNAPSHOT}`)),

  ...all(
    NO_FILE,
    `GETHOMEDIRECTORY GETSERVERDEFAULTS GETSTATUS GETECPOLICIES GETECCODECS GETALLSTORAGEPOLICY GETDELEGATIONTOKEN
    RENEWDELEGATIONTOKEN CANCELDELEGATIONTOKEN`,
  ),
  ...all(
    ADMINISTRATORS,
    'ENABLEECPOLICY DISABLEECPOLICY SETQUOTA SETQUOTABYSTORAGETYPE ALLOWSNAPSHOT DISALLOWSNAPSHOT',
  ),
};

export const get = (target: string): Request => ['GET', target];
export const api = (names: string): string => names.replace(/\S+/g, '/api/v1/$&');
const fsck = (path: string): Request => get(`/fsck?path=${path}&files=1&blocks=1&locations=1&openforwrite=1`);

/** Rows for routes without parameters, whose responses must not reveal anything about protected files. */
export const withoutSecrets = (routes: string): Rows =>
  Object.fromEntries(routes.split(/\s+/).map((route) => [route, filtered(() => get(route))]));

/** By the routes of the core. After a space, a name has a variant of the route. */
export const ROUTE_ROWS: Rows = {
  '/fsck': read('directory', (t) => fsck(t.dir), 'name'),
  '/fsck from above': filtered((t) => fsck(t.parent)),
  '/events': filtered(() => get('/events?follow=false'), 'name'),
  '/events below the directory': filtered((t) => get(`/events?follow=false&path=${t.dir}`), 'digest'),
  '/api/v1/federation/owners': read('status', (t) => get(`/api/v1/federation/owners?path=${t.dir}/${FILE}`)),
  '/api/v1/access': filtered((t) => get(`/api/v1/access?path=${t.dir}/${FILE}`)),
  ...withoutSecrets(`/ /plain /topology /jmx /conf /metrics ${api('me overview datanodes busiest federation')}`),
  ...all('Its operations are the rows of WebHDFS', '/webhdfs/v1 /webhdfs/v1/*'),
  ...all(NO_FILE, '/health /isActive /flight /openapi.json /kms/v1/*'),
  ...all(NO_FILE, '/auth/methods /auth/session /auth/oidc/start /auth/oidc/callback /auth/token'),
  ...all(NO_FILE, api('members/new')),
  ...all(ADMINISTRATORS, api('ok-to-stop safemode refresh leader members')),
  ...all(ADMINISTRATORS, api('federation/moves federation/cancel federation/follow')),
};
