// node transfers.mjs LIBRARIES CASES CONTENT: the presigner and the uploader of AWS's SDK for JavaScript.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Readable } from 'node:stream';

const [libraries, casesFile, contentFile] = process.argv.slice(2);
const require = createRequire(`${libraries}/`);
const sdk = require('@aws-sdk/client-s3');
const { Upload } = require('@aws-sdk/lib-storage');
const { getSignedUrl } = require('@aws-sdk/s3-request-presigner');

const { sizes, keys, metadata } = JSON.parse(readFileSync(casesFile, 'utf8'));
const content = readFileSync(contentFile);
const objects = new Map([
  ...sizes.map((size) => [`size/${size}`, content.subarray(0, size)]),
  ...keys.map((key) => [key, Buffer.from(key)]),
]);
const s3 = new sdk.S3({
  endpoint: process.env.AWS_ENDPOINT_URL,
  region: process.env.AWS_REGION,
  credentials: { accessKeyId: process.env.AWS_ACCESS_KEY_ID, secretAccessKey: process.env.AWS_SECRET_ACCESS_KEY },
});

/** A failure does not stop the other checks. */
async function check(what, run) {
  try {
    await run();
    console.log(`ok ${what}`);
  } catch (error) {
    console.error(`WRONG ${what}: ${error.stack.slice(0, 900)}`);
    process.exitCode = 1;
  }
}

async function fetchPresigned(command, request) {
  const response = await fetch(await getSignedUrl(s3, command), request);
  if (!response.ok) assert.fail(`${response.status} ${await response.text()}`);
  return response;
}

const presignedPut = (command, body) => fetchPresigned(command, { method: 'PUT', body });
const presignedGet = async (target) => (await fetchPresigned(new sdk.GetObjectCommand(target))).bytes();
const get = async (target) => (await s3.getObject(target)).Body.transformToByteArray();
const upload = (target, Body) => new Upload({ client: s3, params: { ...target, Body } }).done();

async function putPresignedParts(target, data) {
  const partBytes = 5 << 20;
  const { UploadId } = await s3.createMultipartUpload(target);
  const Parts = [];
  do {
    const [PartNumber, offset] = [Parts.length + 1, Parts.length * partBytes];
    const command = new sdk.UploadPartCommand({ ...target, UploadId, PartNumber });
    const { headers } = await presignedPut(command, data.subarray(offset, offset + partBytes));
    Parts.push({ PartNumber, ETag: headers.get('etag') });
  } while (Parts.length * partBytes < data.length);
  await s3.completeMultipartUpload({ ...target, UploadId, MultipartUpload: { Parts } });
}

const writersAndReaders = {
  'js-upload-of-buffer': [upload, get],
  'js-upload-of-stream': [(target, data) => upload(target, Readable.from([data])), presignedGet],
  'js-presigned-object': [(target, data) => presignedPut(new sdk.PutObjectCommand(target), data), presignedGet],
  'js-presigned-parts': [putPresignedParts, get],
};

for (const [Bucket, [write, read]] of Object.entries(writersAndReaders)) {
  await s3.createBucket({ Bucket });
  for (const [Key, data] of objects) {
    await check(`${Bucket}: ${JSON.stringify(Key)}`, async () => {
      await write({ Bucket, Key }, data);
      assert.ok(data.equals(await read({ Bucket, Key })), 'the content differs');
    });
  }
  await check(`${Bucket}: the keys are listed and deleted, and no upload is left`, async () => {
    const Objects = (await s3.listObjectsV2({ Bucket })).Contents.map(({ Key }) => ({ Key }));
    assert.deepEqual(new Set(Objects.map(({ Key }) => Key)), new Set(objects.keys()));
    await s3.deleteObjects({ Bucket, Delete: { Objects } });
    assert.equal((await s3.listObjectsV2({ Bucket })).KeyCount, 0);
    assert.equal((await s3.listMultipartUploads({ Bucket })).Uploads, undefined);
  });
}

// In a header, Node.js cannot send such metadata.
await check('js-presigned-object: metadata outside ASCII', async () => {
  const target = { Bucket: 'js-presigned-object', Key: 'described' };
  await presignedPut(new sdk.PutObjectCommand({ ...target, Metadata: { author: metadata.text } }), content);
  assert.deepEqual((await s3.headObject(target)).Metadata, { author: metadata.returned });
});

await check('js-presigned-object: the name of a download outside ASCII', async () => {
  const target = { Bucket: 'js-presigned-object', Key: 'named' };
  const ResponseContentDisposition = `attachment; filename="${metadata.text}"`;
  await upload(target, 'content');
  const { headers } = await fetchPresigned(new sdk.GetObjectCommand({ ...target, ResponseContentDisposition }));
  assert.equal(Buffer.from(headers.get('content-disposition'), 'latin1').toString(), ResponseContentDisposition);
});
