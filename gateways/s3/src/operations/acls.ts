import { AclScope, AclType, aclEntriesInScope } from '@rfs/protocol/attributes';
import { S3Error } from '../errors/index.js';
import type { Reply } from '../http/index.js';
import { XML_ATTRIBUTES_KEY, type XmlFields, xmlDocument } from '../http/index.js';
import { applyCannedAcl, isMarkedPublic, noSuchKey, removeS3XAttr, setS3XAttr } from '../store/index.js';
import { fetchTargetEntry, readXmlBody, type S3RequestContext } from './call.js';
import { cannedAclOf, ownerXmlFields } from './fields.js';

const GROUPS = 'http://acs.amazonaws.com/groups/global/';
const SCHEMA_INSTANCE = 'http://www.w3.org/2001/XMLSchema-instance';
/** The bits of a mode for each permission. S3 has no WRITE for objects: replacing one is a right in its directory. */
const BUCKET_PERMISSIONS = Object.entries({ READ: 0o4, WRITE: 0o2 });
const OBJECT_PERMISSIONS = BUCKET_PERMISSIONS.slice(0, 1);

/** PutObjectAcl and PutBucketAcl. Only the owner of the file or directory may do this. */
export async function putAcl(call: S3RequestContext): Promise<Reply> {
  const { bucket, request } = call;
  const entry = await fetchTargetEntry(call, 's3.public');
  // Only canned ACLs are supported. Parsing the body refuses any grants in it.
  await readXmlBody(call, 'AccessControlPolicy');
  const acl = cannedAclOf(call);
  if (acl === undefined) throw new S3Error('MissingSecurityHeader', 'The header x-amz-acl is missing.');
  const path = bucket.pathOf(request.key);
  await applyCannedAcl(bucket, request.key, acl);
  if (acl === 'public-read') await setS3XAttr(bucket.client, path, 's3.public', entry.version);
  else await removeS3XAttr(bucket.client, path, entry, 's3.public');
  return {};
}

/** GetObjectAcl and GetBucketAcl: the mode and the ACL of the file system. A group of users has the id `group:NAME`. */
export async function getAcl(call: S3RequestContext): Promise<Reply> {
  const { bucket, request } = call;
  const path = bucket.pathOf(request.key);
  const entry = await fetchTargetEntry(call, 's3.public');
  const status = await bucket.client.getFileInfo(path);
  if (status === undefined) throw noSuchKey(request.key);
  const { owner, group, mode } = status;
  const named = status.hasAcl
    ? aclEntriesInScope(await bucket.client.attributes.aclEntries(path), AclScope.ACCESS)
    : [];
  const permissions = request.key === '' ? BUCKET_PERMISSIONS : OBJECT_PERMISSIONS;
  const grants = (Grantee: XmlFields, access: number) =>
    permissions.flatMap(([Permission, bit]) => (access & bit ? [{ Grantee, Permission }] : []));
  // Permissions that all users have are not listed again for individual users and groups.
  const beyondOthers = (mode >> 3) & ~mode & 0o7;
  const limited = named.length > 0 ? named : [{ type: AclType.GROUP, name: '', access: 0o7 }];
  const isPublic = isMarkedPublic(entry) && bucket.env.publicBuckets.includes(bucket.name);
  const Grant = [
    { Grantee: userGrantee(owner), Permission: 'FULL_CONTROL' },
    ...limited.flatMap(({ type, name, access }) =>
      grants(userGrantee(type === AclType.USER ? name : `group:${name || group}`), access & beyondOthers),
    ),
    ...grants(grantee('Group', { URI: GROUPS + (isPublic ? 'AllUsers' : 'AuthenticatedUsers') }), mode),
  ];
  return { xml: xmlDocument('AccessControlPolicy', { Owner: ownerXmlFields(owner), AccessControlList: { Grant } }) };
}

function userGrantee(name: string): XmlFields {
  return grantee('CanonicalUser', ownerXmlFields(name));
}

function grantee(type: string, fields: XmlFields): XmlFields {
  return { [XML_ATTRIBUTES_KEY]: `xmlns:xsi="${SCHEMA_INSTANCE}" xsi:type="${type}"`, ...fields };
}
