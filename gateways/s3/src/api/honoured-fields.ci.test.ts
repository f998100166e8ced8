// Needs the features: tiering
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ProcessCluster } from '@rfs/testing/cluster';
import { FIELD_RULES_BY_OPERATION, type OperationName, SUPPORTED_FIELD_RULE } from '../operations/index.js';
import { TestGateway, type TestRequestOptions, type TestS3Response } from './gateway.fixture.js';

/** A request that succeeds. KEY is an object, and UPLOAD an upload to it with one part. */
type Example = readonly [method: string, path: string, asking?: TestRequestOptions];

const TAGS = { query: { tagging: '' }, body: '<Tagging><TagSet/></Tagging>' };
const ACL = { query: { acl: '' }, headers: { 'x-amz-acl': 'private' } };
const CORS = '<CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule>';
const RULE = '<Rule><Prefix>none</Prefix><Status>Enabled</Status><Expiration><Days>9</Days></Expiration></Rule>';
const PART = '<Part><PartNumber>1</PartNumber><ETag>d41d8cd98f00b204e9800998ecf8427e</ETag></Part>';
const SOURCE = {
  'x-amz-copy-source': 'fields/source',
  'x-amz-metadata-directive': 'REPLACE',
  'x-amz-tagging-directive': 'REPLACE',
};
const OF_UPLOAD = { uploadId: 'UPLOAD' };
const OF_PART = { ...OF_UPLOAD, partNumber: '1' };

const EXAMPLES: Partial<Record<OperationName, Example>> = {
  ListBuckets: ['GET', '/'],
  CreateBucket: ['PUT', '/new-KEY'],
  PutBucketAcl: ['PUT', '/fields', ACL],
  PutBucketCors: ['PUT', '/fields', { query: { cors: '' }, body: `<CORSConfiguration>${CORS}</CORSConfiguration>` }],
  PutBucketLifecycleConfiguration: [
    'PUT',
    '/fields',
    { query: { lifecycle: '' }, body: `<LifecycleConfiguration>${RULE}</LifecycleConfiguration>` },
  ],
  PutBucketTagging: ['PUT', '/fields', TAGS],
  ListObjects: ['GET', '/fields'],
  ListObjectsV2: ['GET', '/fields', { query: { 'list-type': '2' } }],
  ListObjectVersions: ['GET', '/fields', { query: { versions: '' } }],
  ListMultipartUploads: ['GET', '/fields', { query: { uploads: '' } }],
  GetObject: ['GET', '/fields/KEY', { headers: { range: 'bytes=0-0' } }],
  HeadObject: ['HEAD', '/fields/KEY', { headers: { range: 'bytes=0-0' } }],
  GetObjectAttributes: [
    'GET',
    '/fields/KEY',
    { query: { attributes: '' }, headers: { 'x-amz-object-attributes': 'ObjectParts' } },
  ],
  PutObject: ['PUT', '/fields/KEY'],
  CopyObject: ['PUT', '/fields/KEY', { headers: SOURCE }],
  DeleteObject: ['DELETE', '/fields/KEY'],
  DeleteObjects: [
    'POST',
    '/fields',
    { query: { delete: '' }, body: '<Delete><Object><Key>none</Key></Object></Delete>' },
  ],
  GetObjectAcl: ['GET', '/fields/KEY', { query: { acl: '' } }],
  PutObjectAcl: ['PUT', '/fields/KEY', ACL],
  GetObjectTagging: ['GET', '/fields/KEY', { query: { tagging: '' } }],
  PutObjectTagging: ['PUT', '/fields/KEY', TAGS],
  DeleteObjectTagging: ['DELETE', '/fields/KEY', { query: { tagging: '' } }],
  CreateMultipartUpload: ['POST', '/fields/KEY', { query: { uploads: '' } }],
  UploadPart: ['PUT', '/fields/KEY', { query: OF_PART }],
  UploadPartCopy: ['PUT', '/fields/KEY', { query: OF_PART, headers: { 'x-amz-copy-source': 'fields/source' } }],
  ListParts: ['GET', '/fields/KEY', { query: OF_UPLOAD }],
  CompleteMultipartUpload: [
    'POST',
    '/fields/KEY',
    { query: OF_UPLOAD, body: `<CompleteMultipartUpload>${PART}</CompleteMultipartUpload>` },
  ],
  AbortMultipartUpload: ['DELETE', '/fields/KEY', { query: OF_UPLOAD }],
};

/** A value that is wrong for a field with a form, and sorts after all keys. Fields that are free texts show it again. */
const PROBE = '~probe';
/** The values for fields that allow the probe and stay without effect, by the ends of their names. */
const OTHER_VALUES = Object.entries({
  'if-modified-since': new Date(Date.UTC(9000, 0)).toUTCString(),
  'if-unmodified-since': new Date(0).toUTCString(),
  'if-none-match': '*',
});

let cluster: ProcessCluster;
let s3: TestGateway;
let count = 0;

before(async () => {
  cluster = await ProcessCluster.start('--datanodes', '1', '--no-flight');
  s3 = await new TestGateway(cluster).start();
  await s3.ok('PUT', '/fields');
  await s3.ok('PUT', '/fields/source');
});

after(async () => {
  s3.close();
  await cluster.stop();
});

/**
 * What a request with this field is answered with, and whether the probe is in the response or in the object that it
 * makes.
 */
async function effectOf(name: string, [method, pattern, options = {}]: Example, field?: string): Promise<string> {
  const path = pattern.replace('KEY', `key${count++}`);
  const [query, headers] = [{ ...options.query }, { ...options.headers }];
  if (pattern === '/fields/KEY') await s3.ok('PUT', path, { body: headers.range ? 'ab' : '' });
  if (query.uploadId) Object.assign(query, (await s3.upload(path, [''])).query);
  const value = OTHER_VALUES.find(([end]) => field?.endsWith(end))?.[1] ?? PROBE;
  if (field?.startsWith('?')) query[field.slice(1)] = value;
  else if (field !== undefined) headers[field.replace(/-$/, '-name')] = value;
  const answer = await s3.ask(method, path, { ...options, query, headers });
  const seen: TestS3Response[] = [answer];
  if (answer.status === 200 && name === 'CreateMultipartUpload') {
    const uploadId = answer.all('UploadId')[0]!;
    await s3.ok('PUT', path, { query: { uploadId, partNumber: '1' } });
    await s3.ok('POST', path, { ...EXAMPLES.CompleteMultipartUpload![2], query: { uploadId } });
  }
  if (pattern === '/fields/KEY') seen.push(await s3.ask('HEAD', path));
  const isShown = seen.some((each) => `${Object.values(each.headers)} ${each.body}`.includes(PROBE));
  return `${answer.outcome} ${isShown} ${answer.all('Name').length > 0}`;
}

for (const [name, fields] of Object.entries(FIELD_RULES_BY_OPERATION)) {
  const honoured = Object.entries(fields).flatMap(([field, rule]) =>
    rule === SUPPORTED_FIELD_RULE && !field.includes('/') ? field : [],
  );
  if (honoured.length === 0) continue;
  test(`each header and parameter that ${name} honours has an effect`, async () => {
    const example = EXAMPLES[name as OperationName] ?? assert.fail('the operation needs an example');
    const usual = await effectOf(name, example);
    assert.match(usual, /^20\d /);
    const effects = await Promise.all(honoured.map((field) => effectOf(name, example, field)));
    assert.deepEqual(
      honoured.filter((_, at) => effects[at] === usual),
      [],
    );
  });
}
