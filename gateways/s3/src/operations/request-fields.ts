import { CHECKSUM_ALGORITHMS } from '../checksums/index.js';
import { CANNED_ACL_NAMES } from '../store/index.js';

/** Marks a request field that the operation reads and implements. */
export const SUPPORTED_FIELD_RULE = 'honoured';

/** A request field that is refused with NotImplemented, unless it has one of the accepted values. */
export interface RequestFieldRestriction {
  /** The accepted values, compared case-insensitively. */
  readonly accepted: readonly string[];
  /** The cause, or what to do instead. */
  readonly advice: string;
}

/**
 * The rules for request fields, by name: `name` is a header, `?name` a parameter, and `Root/Child` a body element with
 * its descendants. A header name that ends with a hyphen matches all headers with that prefix.
 */
export type RequestFieldRules = Readonly<Record<string, typeof SUPPORTED_FIELD_RULE | RequestFieldRestriction>>;

function honoured(...names: string[]): RequestFieldRules {
  return Object.fromEntries(names.map((name) => [name, SUPPORTED_FIELD_RULE]));
}

function refused(advice: string, ...names: string[]): RequestFieldRules {
  return Object.fromEntries(names.map((name) => [name, { accepted: [], advice }]));
}

function only(name: string, accepted: string[], advice = `Use ${accepted.join(' or ')}.`): RequestFieldRules {
  return { [name]: { accepted, advice } };
}

function below(parent: string, ...names: string[]): string[] {
  return names.map((name) => parent + name);
}

const NO_LOCK = 'Objects cannot be locked. Use snapshots.';
const USE_ZONES = 'Use an encryption zone.';
const USE_ACLS = "Use a canned ACL in x-amz-acl, or HDFS's ACLs.";
const CHECKSUMS = Object.keys(CHECKSUM_ALGORITHMS);
const RULE = 'LifecycleConfiguration/Rule/';
const RULE_CONDITIONS = ['Prefix', 'ObjectSizeGreaterThan', 'ObjectSizeLessThan'];
const KEY_PARTS = ['algorithm', 'key', 'key-md5'];

/** The fields that any request may have: its signature, the framing of its body, and SDK metadata. */
export const COMMON_FIELD_RULES: RequestFieldRules = {
  ...honoured(...below('x-amz-', 'algorithm', 'credential', 'date', 'expires', 'signature', 'signedheaders')),
  ...honoured('?AWSAccessKeyId', '?Expires', '?Signature', '?content-md5', '?content-type'),
  ...honoured('x-amz-content-sha256', 'x-amz-decoded-content-length', 'x-amz-trailer', 'content-length'),
  ...honoured('x-amz-user-agent', '?x-id', 'x-amz-expected-bucket-owner'),
  ...only('x-amz-api-version', ['2006-03-01']),
  // The client offers to take an MD5 after the body. A response without x-amz-transfer-encoding has none.
  ...only('x-amz-te', ['append-md5']),
  // The client agrees to pay, and nothing is charged.
  ...only('x-amz-request-payer', ['requester']),
  ...refused('The keys of rfs have no session token. Unset AWS_SESSION_TOKEN.', 'x-amz-security-token'),
};

const CHECKSUM = honoured(
  ...below('x-amz-checksum-', 'algorithm', ...CHECKSUMS.map((name) => name.toLowerCase())),
  'x-amz-sdk-checksum-algorithm',
);
const BODY = { ...CHECKSUM, ...honoured('content-md5') };
const VERSION = honoured('?versionId');
const CUSTOMER_KEY = refused(USE_ZONES, ...below('x-amz-server-side-encryption-customer-', ...KEY_PARTS));
const GRANTS = refused(USE_ACLS, ...below('x-amz-grant-', 'full-control', 'read', 'read-acp', 'write', 'write-acp'));
const OBJECT_ACL = { ...GRANTS, ...only('x-amz-acl', CANNED_ACL_NAMES) };
// Buckets cannot be listed anonymously.
const BUCKET_ACL = { ...GRANTS, ...only('x-amz-acl', ['private', 'authenticated-read', 'bucket-owner-full-control']) };
const POLICY = { ...BODY, ...refused(USE_ACLS, ...below('AccessControlPolicy/', 'AccessControlList', 'Owner')) };
const WRITE_CONDITIONS = honoured('if-match', 'if-none-match');
const READ_CONDITIONS = ['if-match', 'if-none-match', 'if-modified-since', 'if-unmodified-since'];
const CONTENT_HEADERS = [
  'cache-control',
  'expires',
  ...below('content-', 'disposition', 'encoding', 'language', 'type'),
];
const LISTING = honoured('?prefix', '?delimiter', '?encoding-type');
// No object is in an archive, so none has a RestoreStatus.
const OBJECT_LISTING = {
  ...LISTING,
  ...honoured('?max-keys'),
  ...only('x-amz-optional-object-attributes', ['RestoreStatus']),
};
const TAGGING = { ...BODY, ...honoured(...below('Tagging/TagSet/Tag/', 'Key', 'Value')) };

const NEW_OBJECT = {
  ...honoured(...CONTENT_HEADERS, 'x-amz-meta-', 'x-amz-tagging'),
  ...OBJECT_ACL,
  ...CUSTOMER_KEY,
  ...only('x-amz-storage-class', ['STANDARD'], 'Use storage policies and tiering rules.'),
  ...refused('The gateway serves no websites.', 'x-amz-website-redirect-location'),
  ...refused(
    USE_ZONES,
    ...below('x-amz-server-side-encryption', '', '-aws-kms-key-id', '-context', '-bucket-key-enabled'),
  ),
  ...refused(NO_LOCK, ...below('x-amz-object-lock-', 'mode', 'retain-until-date', 'legal-hold')),
  ...refused(NO_LOCK, ...below('x-amz-object-lock-event-hold', '', '-duration-days', '-duration-years')),
};

const COPY_SOURCE = {
  ...honoured(
    'x-amz-copy-source',
    'x-amz-source-expected-bucket-owner',
    ...below('x-amz-copy-source-', ...READ_CONDITIONS),
  ),
  ...refused(USE_ZONES, ...below('x-amz-copy-source-server-side-encryption-customer-', ...KEY_PARTS)),
};

const READ = {
  ...honoured(...READ_CONDITIONS, 'range', 'if-range', '?partNumber', ...below('?response-', ...CONTENT_HEADERS)),
  ...only('x-amz-checksum-mode', ['ENABLED']),
  ...VERSION,
  ...CUSTOMER_KEY,
};

const DELETION = {
  ...refused('Buckets have no versions, and so no MFA delete.', 'x-amz-mfa'),
  // There is no retention to bypass.
  ...only('x-amz-bypass-governance-retention', ['true', 'false']),
};

/**
 * How the gateway handles each field that S3's model defines for its operations. A test compares this table with the
 * model in AWS's SDK. A field that is not in the row of its operation is refused too.
 */
export const FIELD_RULES_BY_OPERATION = {
  ListBuckets: honoured('?max-buckets', '?continuation-token', '?prefix', '?bucket-region'),
  CreateBucket: {
    ...BUCKET_ACL,
    ...BODY,
    ...honoured(...below('CreateBucketConfiguration/', 'LocationConstraint', 'Tags/Tag/Key', 'Tags/Tag/Value')),
    ...refused('There are no directory buckets.', ...below('CreateBucketConfiguration/', 'Location', 'Bucket')),
    ...only('x-amz-bucket-object-lock-enabled', ['false'], NO_LOCK),
    ...only('x-amz-object-ownership', ['ObjectWriter'], 'An object is owned by the user who uploaded it.'),
    ...only('x-amz-bucket-namespace', ['global']),
  },
  HeadBucket: {},
  DeleteBucket: {},
  GetBucketLocation: {},
  GetBucketVersioning: {},
  GetBucketAcl: {},
  PutBucketAcl: { ...BUCKET_ACL, ...POLICY },
  GetBucketCors: {},
  PutBucketCors: {
    ...BODY,
    ...honoured(...below('CORSConfiguration/CORSRule/', 'ID', 'ExposeHeader', 'MaxAgeSeconds')),
    ...honoured(...below('CORSConfiguration/CORSRule/Allowed', 'Header', 'Method', 'Origin')),
  },
  DeleteBucketCors: {},
  GetBucketLifecycleConfiguration: {},
  PutBucketLifecycleConfiguration: {
    ...BODY,
    ...honoured(
      ...below(RULE, 'ID', 'Status', 'Prefix', 'Expiration/Days', 'AbortIncompleteMultipartUpload/DaysAfterInitiation'),
    ),
    ...honoured(...below(`${RULE}Filter/`, ...RULE_CONDITIONS, ...below('And/', ...RULE_CONDITIONS))),
    ...refused('Choose objects by prefix or size.', ...below(`${RULE}Filter/`, 'Tag', 'And/Tag')),
    ...refused('Use Days.', `${RULE}Expiration/Date`),
    ...refused('Use a tiering rule.', `${RULE}Transition`, 'x-amz-transition-default-minimum-object-size'),
    ...refused('Objects have no versions.', ...below(`${RULE}NoncurrentVersion`, 'Transition', 'Expiration')),
    ...only(`${RULE}Expiration/ExpiredObjectDeleteMarker`, ['false'], 'Objects have no versions.'),
  },
  DeleteBucketLifecycle: {},
  GetBucketTagging: {},
  PutBucketTagging: TAGGING,
  DeleteBucketTagging: {},

  ListObjects: { ...OBJECT_LISTING, ...honoured('?marker') },
  ListObjectsV2: {
    ...OBJECT_LISTING,
    ...honoured('?continuation-token', '?start-after'),
    ...only('?fetch-owner', ['true', 'false']),
  },
  ListObjectVersions: { ...OBJECT_LISTING, ...honoured('?key-marker'), ...only('?version-id-marker', ['null']) },
  ListMultipartUploads: { ...LISTING, ...honoured('?key-marker', '?upload-id-marker', '?max-uploads') },

  GetObject: READ,
  HeadObject: READ,
  GetObjectAttributes: {
    ...honoured('x-amz-object-attributes', 'x-amz-max-parts', 'x-amz-part-number-marker'),
    ...VERSION,
    ...CUSTOMER_KEY,
  },
  PutObject: {
    ...NEW_OBJECT,
    ...BODY,
    ...WRITE_CONDITIONS,
    ...only('x-amz-checksum-type', ['FULL_OBJECT']),
    ...refused('Append over hdfs:// or the mount.', 'x-amz-write-offset-bytes'),
  },
  CopyObject: {
    ...NEW_OBJECT,
    ...COPY_SOURCE,
    ...WRITE_CONDITIONS,
    ...honoured('x-amz-metadata-directive', 'x-amz-tagging-directive', 'x-amz-checksum-algorithm'),
    // No object has annotations, so both directives give the same copy.
    ...only('x-amz-object-annotation-directive', ['COPY', 'EXCLUDE']),
  },
  DeleteObject: {
    ...DELETION,
    ...VERSION,
    ...honoured('if-match', 'x-amz-if-match-size', 'x-amz-if-match-last-modified-time'),
  },
  DeleteObjects: {
    ...DELETION,
    ...BODY,
    ...honoured(...below('Delete/Object/', 'Key', 'VersionId', 'ETag', 'Size', 'LastModifiedTime')),
    ...only('Delete/Quiet', ['true', 'false']),
  },
  GetObjectAcl: VERSION,
  PutObjectAcl: { ...OBJECT_ACL, ...POLICY, ...VERSION },
  GetObjectTagging: VERSION,
  PutObjectTagging: { ...TAGGING, ...VERSION },
  DeleteObjectTagging: VERSION,

  CreateMultipartUpload: { ...NEW_OBJECT, ...honoured('x-amz-checksum-algorithm', 'x-amz-checksum-type') },
  UploadPart: { ...BODY, ...CUSTOMER_KEY, ...honoured('?partNumber') },
  UploadPartCopy: { ...COPY_SOURCE, ...CUSTOMER_KEY, ...honoured('?partNumber', 'x-amz-copy-source-range') },
  ListParts: { ...CUSTOMER_KEY, ...honoured('?max-parts', '?part-number-marker') },
  CompleteMultipartUpload: {
    ...BODY,
    ...CUSTOMER_KEY,
    ...WRITE_CONDITIONS,
    ...honoured('x-amz-checksum-type', 'x-amz-mp-object-size'),
    ...honoured(...below('CompleteMultipartUpload/Part/', 'PartNumber', 'ETag', ...below('Checksum', ...CHECKSUMS))),
  },
  AbortMultipartUpload: honoured('x-amz-if-match-initiated-time'),
} satisfies Record<string, RequestFieldRules>;

/** An operation of the S3 API that the gateway has. */
export type OperationName = keyof typeof FIELD_RULES_BY_OPERATION;
