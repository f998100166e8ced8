import type { AccessResult } from './access-result.fixture.js';
import { type AuthzCases, createAuthzCaseBuilders, EXEMPT_ADMIN_ONLY, EXEMPT_NO_FILE_ACCESS } from './case.fixture.js';
import { AUTHZ_EC_POLICY_NAME, AUTHZ_TEST_USER, type AuthzHarness } from './harness.fixture.js';
import {
  KNOWN_FILE_NAME,
  KNOWN_SNAPSHOT_NAME,
  KNOWN_SUBDIRECTORY_NAME,
  KNOWN_SYMLINK_NAME,
  type ProtectedTree,
  SAMPLE_XATTR_NAME,
  UNSNAPSHOTTED_FILE_NAME,
} from './tree.fixture.js';

export type HttpTestRequest = readonly [method: string, target: string, json?: object];

async function send(harness: AuthzHarness, [method, target, json]: HttpTestRequest): Promise<AccessResult> {
  const body = json && { body: JSON.stringify(json) };
  const headers = { 'x-xsrf-header': '1', 'content-type': json ? 'application/json' : 'application/octet-stream' };
  const response = await harness.fetch(target, { method, headers, ...body });
  const text = `${[...response.headers].join(' ')} ${Buffer.from(await response.arrayBuffer()).toString('latin1')}`;
  // fsck has sent its status before it meets the denial.
  const isDenied = response.status === 403 ? text.includes('AccessControlException') : /denied.*FAILED/s.test(text);
  const isDone = response.ok && !/Fsck on path .* FAILED/.test(text);
  return { outcome: isDenied ? 'denied' : isDone ? 'done' : `status ${response.status}`, text };
}

export const { read, change, filtered } = createAuthzCaseBuilders(send);
export const exemptFromAuthzMatrix = (reason: string, names: string): AuthzCases =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, reason]));

/** An operation of WebHDFS on an entry of the tree's directory. The empty name is the directory itself. */
const op =
  (method: string, name: string, query: string | ((tree: ProtectedTree) => string)) =>
  (tree: ProtectedTree): HttpTestRequest => [
    method,
    `/webhdfs/v1${tree.dir}${name && `/${name}`}?op=${typeof query === 'string' ? query : query(tree)}`,
  ];
const XATTR_NAME = `xattr.name=user.${SAMPLE_XATTR_NAME.name}`;
const DIFF = `oldsnapshotname=${KNOWN_SNAPSHOT_NAME}&snapshotname=`;

/** By the names in the table of WebHDFS's operations. */
export const WEBHDFS_AUTHZ_CASES: AuthzCases = {
  OPEN: read('file', op('GET', KNOWN_FILE_NAME, 'OPEN'), 'content'),
  GETFILECHECKSUM: read('file', op('GET', KNOWN_FILE_NAME, 'GETFILECHECKSUM')),
  GETFILEBLOCKLOCATIONS: read('file', op('GET', KNOWN_FILE_NAME, 'GETFILEBLOCKLOCATIONS')),
  GET_BLOCK_LOCATIONS: read('file', op('GET', KNOWN_FILE_NAME, 'GET_BLOCK_LOCATIONS')),
  CHECKACCESS: read('file', op('GET', KNOWN_FILE_NAME, 'CHECKACCESS&fsaction=r--')),
  GETXATTRS: read('file', op('GET', KNOWN_FILE_NAME, 'GETXATTRS&encoding=text'), 'attribute'),
  GETECPOLICY: read('file', op('GET', KNOWN_FILE_NAME, 'GETECPOLICY')),
  GETSTORAGEPOLICY: read('file', op('GET', KNOWN_FILE_NAME, 'GETSTORAGEPOLICY')),
  LISTXATTRS: read('status', op('GET', KNOWN_FILE_NAME, 'LISTXATTRS')),
  GETFILESTATUS: read('status', op('GET', KNOWN_FILE_NAME, 'GETFILESTATUS')),
  GETACLSTATUS: read('status', op('GET', KNOWN_FILE_NAME, 'GETACLSTATUS'), 'aclName'),
  GETLINKTARGET: read('status', op('GET', KNOWN_SYMLINK_NAME, 'GETLINKTARGET'), 'linkTarget'),
  GETFILELINKSTATUS: read('status', op('GET', KNOWN_SYMLINK_NAME, 'GETFILELINKSTATUS'), 'linkTarget'),
  LISTSTATUS: read('directory', op('GET', '', 'LISTSTATUS'), 'name'),
  LISTSTATUS_BATCH: read('directory', op('GET', '', 'LISTSTATUS_BATCH'), 'name'),
  GETCONTENTSUMMARY: read('directory', op('GET', '', 'GETCONTENTSUMMARY')),
  GETQUOTAUSAGE: read('directory', op('GET', '', 'GETQUOTAUSAGE')),
  GETSNAPSHOTLIST: read('directory', op('GET', '', 'GETSNAPSHOTLIST')),
  GETSNAPSHOTDIFF: read('directory', op('GET', '', `GETSNAPSHOTDIFF&${DIFF}`), 'name'),
  GETSNAPSHOTDIFFLISTING: read('directory', op('GET', '', `GETSNAPSHOTDIFFLISTING&${DIFF}`), 'name'),
  GETSNAPSHOTTABLEDIRECTORYLIST: filtered(op('GET', '', 'GETSNAPSHOTTABLEDIRECTORYLIST')),
  GETTRASHROOT: filtered(op('GET', KNOWN_FILE_NAME, 'GETTRASHROOT')),
  GETTRASHROOTS: filtered(op('GET', '', 'GETTRASHROOTS')),

  CREATE: change('file', op('PUT', KNOWN_FILE_NAME, 'CREATE&overwrite=true')),
  APPEND: change('file', op('POST', KNOWN_FILE_NAME, 'APPEND')),
  TRUNCATE: change('file', op('POST', KNOWN_FILE_NAME, 'TRUNCATE&newlength=0')),
  CONCAT: change(
    'file',
    op('POST', KNOWN_FILE_NAME, ({ dir }) => `CONCAT&sources=${dir}/${UNSNAPSHOTTED_FILE_NAME}`),
  ),
  RENAME: change(
    'file',
    op('PUT', UNSNAPSHOTTED_FILE_NAME, ({ out }) => `RENAME&destination=${out}/f`),
  ),
  SETREPLICATION: change('file', op('PUT', KNOWN_FILE_NAME, 'SETREPLICATION&replication=2')),
  SETTIMES: change('file', op('PUT', KNOWN_FILE_NAME, 'SETTIMES&modificationtime=1')),
  SETXATTR: change('file', op('PUT', KNOWN_FILE_NAME, `SETXATTR&${XATTR_NAME}&xattr.value=x&flag=REPLACE`)),
  REMOVEXATTR: change('file', op('PUT', KNOWN_FILE_NAME, `REMOVEXATTR&${XATTR_NAME}`)),
  SETSTORAGEPOLICY: change('file', op('PUT', KNOWN_FILE_NAME, 'SETSTORAGEPOLICY&storagepolicy=COLD')),
  UNSETSTORAGEPOLICY: change('file', op('POST', KNOWN_FILE_NAME, 'UNSETSTORAGEPOLICY')),
  SATISFYSTORAGEPOLICY: change('file', op('PUT', KNOWN_FILE_NAME, 'SATISFYSTORAGEPOLICY')),
  SETPERMISSION: change('status', op('PUT', KNOWN_FILE_NAME, 'SETPERMISSION&permission=707')),
  SETOWNER: change('status', op('PUT', KNOWN_FILE_NAME, `SETOWNER&owner=${AUTHZ_TEST_USER}`)),
  MODIFYACLENTRIES: change('status', op('PUT', KNOWN_FILE_NAME, 'MODIFYACLENTRIES&aclspec=user:accomplice:rwx')),
  REMOVEACLENTRIES: change('status', op('PUT', KNOWN_FILE_NAME, 'REMOVEACLENTRIES&aclspec=user:accomplice:')),
  SETACL: change('status', op('PUT', KNOWN_FILE_NAME, 'SETACL&aclspec=user::rwx,group::rwx,other::rwx')),
  REMOVEACL: change('status', op('PUT', KNOWN_FILE_NAME, 'REMOVEACL')),
  REMOVEDEFAULTACL: change('status', op('PUT', KNOWN_SUBDIRECTORY_NAME, 'REMOVEDEFAULTACL')),
  MKDIRS: change('directory', op('PUT', 'new', 'MKDIRS')),
  DELETE: change('directory', op('DELETE', KNOWN_SUBDIRECTORY_NAME, 'DELETE&recursive=true')),
  CREATESYMLINK: change('directory', op('PUT', 'new', 'CREATESYMLINK&destination=/')),
  SETECPOLICY: change('directory', op('PUT', KNOWN_SUBDIRECTORY_NAME, `SETECPOLICY&ecpolicy=${AUTHZ_EC_POLICY_NAME}`)),
  UNSETECPOLICY: change('directory', op('POST', KNOWN_SUBDIRECTORY_NAME, 'UNSETECPOLICY')),
  CREATESNAPSHOT: change('directory', op('PUT', '', 'CREATESNAPSHOT&snapshotname=new')),
  RENAMESNAPSHOT: change('directory', op('PUT', '', `RENAMESNAPSHOT&${DIFF}new`)),
  DELETESNAPSHOT: change('directory', op('DELETE', '', `DELETESNAPSHOT&snapshotname=${KNOWN_SNAPSHOT_NAME}`)),

  ...exemptFromAuthzMatrix(
    EXEMPT_NO_FILE_ACCESS,
    `GETHOMEDIRECTORY GETSERVERDEFAULTS GETSTATUS GETECPOLICIES GETECCODECS GETALLSTORAGEPOLICY GETDELEGATIONTOKEN
    RENEWDELEGATIONTOKEN CANCELDELEGATIONTOKEN`,
  ),
  ...exemptFromAuthzMatrix(
    EXEMPT_ADMIN_ONLY,
    'ENABLEECPOLICY DISABLEECPOLICY SETQUOTA SETQUOTABYSTORAGETYPE ALLOWSNAPSHOT DISALLOWSNAPSHOT',
  ),
};

export const httpGetRequest = (target: string): HttpTestRequest => ['GET', target];
export const prefixApiPaths = (names: string): string => names.replace(/\S+/g, '/api/v1/$&');
const fsck = (path: string): HttpTestRequest =>
  httpGetRequest(`/fsck?path=${path}&files=1&blocks=1&locations=1&openforwrite=1`);

/** Rows for routes without parameters, whose responses must not reveal anything about protected files. */
export const noLeakAuthzCases = (routes: string): AuthzCases =>
  Object.fromEntries(routes.split(/\s+/).map((route) => [route, filtered(() => httpGetRequest(route))]));

/** By the routes of the core. After a space, a name has a variant of the route. */
export const ROUTE_AUTHZ_CASES: AuthzCases = {
  '/fsck': read('directory', (t) => fsck(t.dir), 'name'),
  '/fsck from above': filtered((t) => fsck(t.parent)),
  '/events': filtered(() => httpGetRequest('/events?follow=false'), 'name'),
  '/events below the directory': filtered((t) => httpGetRequest(`/events?follow=false&path=${t.dir}`), 'digest'),
  '/api/v1/federation/owners': read('status', (t) =>
    httpGetRequest(`/api/v1/federation/owners?path=${t.dir}/${KNOWN_FILE_NAME}`),
  ),
  '/api/v1/access': filtered((t) => httpGetRequest(`/api/v1/access?path=${t.dir}/${KNOWN_FILE_NAME}`)),
  ...noLeakAuthzCases(
    `/ /plain /topology /jmx /conf /metrics ${prefixApiPaths('me overview datanodes busiest slow-operations federation')}`,
  ),
  ...exemptFromAuthzMatrix('Its operations are the rows of WebHDFS', '/webhdfs/v1 /webhdfs/v1/*'),
  ...exemptFromAuthzMatrix(EXEMPT_NO_FILE_ACCESS, '/health /isActive /flight /slow-operations /openapi.json /kms/v1/*'),
  ...exemptFromAuthzMatrix(
    EXEMPT_NO_FILE_ACCESS,
    '/auth/methods /auth/session /auth/oidc/start /auth/oidc/callback /auth/token',
  ),
  ...exemptFromAuthzMatrix(EXEMPT_NO_FILE_ACCESS, prefixApiPaths('members/new')),
  ...exemptFromAuthzMatrix(EXEMPT_ADMIN_ONLY, prefixApiPaths('ok-to-stop safemode refresh leader members')),
  ...exemptFromAuthzMatrix(EXEMPT_ADMIN_ONLY, prefixApiPaths('federation/moves federation/cancel federation/follow')),
};
