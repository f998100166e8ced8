import { createHash, createHmac } from 'node:crypto';
import type { Clock, Random } from '@rfs/base/env';
import type { FuzzConversation } from './fuzzer.js';
import { encodeHttpRequest, pickHttpBodyKind, randomHttpConversation } from './http-fuzzer.js';
import { pick, sometimesMutate } from './mutate.js';
import { pickUsualOrOddText } from './random-values.js';

/** The bucket that must exist, and the key of the uploads in it. */
export const FUZZ_S3_BUCKET = 'fuzzed';
export const FUZZ_S3_UPLOAD_KEY = 'upload';
/** The content of the first part of each upload. */
export const FUZZ_S3_PART_CONTENT = Buffer.from('part');

const KEYS = ['a', 'b', 'd/', 'd/a', 'd/e/f', FUZZ_S3_UPLOAD_KEY];
const DATES = ['Sun, 06 Nov 1994 08:49:37 GMT', 'Fri, 31 Dec 9999 23:59:59 GMT'];
const RANGES = [
  'bytes=0-0',
  'bytes=5-',
  'bytes=-5',
  'bytes=-0',
  'bytes=9-3',
  'bytes=0-99999999999999999999',
  'bytes=0-1,3-4',
];
const ETAGS = ['*', `"${md5(FUZZ_S3_PART_CONTENT).toString('hex')}"`];
const TAGS = '<Tagging><TagSet><Tag><Key>ANY</Key><Value>ANY</Value></Tag></TagSet></Tagging>';
const CORS = `<CORSConfiguration><CORSRule><AllowedOrigin>ANY</AllowedOrigin><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod><AllowedHeader>ANY</AllowedHeader><ExposeHeader>ANY</ExposeHeader><MaxAgeSeconds>ANY</MaxAgeSeconds></CORSRule></CORSConfiguration>`;
const DELETE =
  '<Delete><Quiet>ANY</Quiet><Object><Key>ANY</Key></Object><Object><Key>a</Key><ETag>ANY</ETag></Object></Delete>';
const COMPLETE = `<CompleteMultipartUpload><Part><PartNumber>ANY</PartNumber><ETag>${ETAGS[1]}</ETag></Part></CompleteMultipartUpload>`;

/** A method, a subresource, and the XML of the body. COPY is a PUT with a source. */
type Route = readonly [method: string, subresource?: string, xml?: string];

const OF_BUCKETS: readonly Route[] = [
  ...['PUT', 'HEAD', 'DELETE', 'GET', 'OPTIONS'].map((method): Route => [method]),
  ...['list-type', 'versions', 'uploads', 'location', 'versioning', 'cors', 'tagging'].map(
    (name): Route => ['GET', name],
  ),
  ['POST', 'delete', DELETE],
  ['PUT', 'cors', CORS],
  ['PUT', 'tagging', TAGS],
];
const OF_OBJECTS: readonly Route[] = [
  ...['GET', 'HEAD', 'PUT', 'PUT', 'COPY', 'DELETE', 'OPTIONS'].map((method): Route => [method]),
  ...['PUT', 'COPY', 'GET'].map((method): Route => [method, 'uploadId']),
  ['GET', 'attributes'],
  ['GET', 'tagging'],
  ['PUT', 'tagging', TAGS],
  ['POST', 'uploads'],
  ['POST', 'uploadId', COMPLETE],
];

/** By name, the usual values. */
const PARAMETERS = Object.entries({
  ...Object.fromEntries(
    ['prefix', 'marker', 'start-after', 'key-marker', 'upload-id-marker'].map((name) => [name, KEYS]),
  ),
  ...Object.fromEntries(
    ['max-keys', 'max-parts', 'max-uploads', 'part-number-marker', 'partNumber'].map((name) => [name, ['1']]),
  ),
  ...{ delimiter: ['/', 'a'], 'encoding-type': ['url'], 'continuation-token': ['YQ'], versionId: ['null'] },
  ...{ 'response-content-type': [], 'response-expires': DATES, 'x-amz-meta-q': [], 'x-amz-tagging': ['a=b'] },
});
const HEADERS = Object.entries({
  ...{ range: RANGES, 'x-amz-copy-source-range': RANGES, 'if-range': ETAGS, 'if-match': ETAGS, 'if-none-match': ETAGS },
  ...{
    'if-modified-since': DATES,
    'x-amz-copy-source-if-unmodified-since': DATES,
    expires: DATES,
    expect: ['100-continue'],
  },
  ...{
    'content-type': [],
    'content-encoding': ['aws-chunked'],
    'content-md5': [],
    'x-amz-meta-a': [],
    'x-amz-tagging': ['a=b&c'],
  },
  ...{ 'x-amz-metadata-directive': ['REPLACE'], 'x-amz-tagging-directive': ['REPLACE'], 'x-amz-mp-object-size': ['4'] },
  ...{
    'x-amz-checksum-algorithm': ['CRC32', 'SHA1', 'CRC64NVME'],
    'x-amz-checksum-type': ['FULL_OBJECT', 'COMPOSITE'],
  },
  ...{
    'x-amz-checksum-crc32': ['AAAAAA=='],
    'x-amz-checksum-mode': ['ENABLED'],
    'x-amz-expected-bucket-owner': ['root'],
  },
  ...{ 'x-amz-object-attributes': ['ETag,Checksum,ObjectParts,ObjectSize'], 'x-amz-trailer': ['x-amz-checksum-crc32'] },
  ...{ origin: ['http://a'], 'access-control-request-method': ['GET'], 'access-control-request-headers': ['a,b'] },
});

/** A request before it is signed. */
export interface UnsignedS3Request {
  readonly method: string;
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Conversations with the S3 gateway. Requests are made odd before they are signed, so most of them get past the signature. */
export class S3Fuzzer {
  /** Uploads that exist at first. */
  readonly uploadIds: string[] = [];
  private readonly accessKey: string;
  private readonly secretKey: string;
  private readonly clock: Pick<Clock, 'nowMs'>;

  constructor(accessKey: string, secretKey: string, clock: Pick<Clock, 'nowMs'>) {
    this.accessKey = accessKey;
    this.secretKey = secretKey;
    this.clock = clock;
  }

  conversation(random: Random): FuzzConversation {
    return { ...randomHttpConversation(random, () => this.request(random)), quietMs: 500 };
  }

  /** The request line and the headers, with Signature Version 4. */
  signed({ method, path, query = {}, headers = {} }: UnsignedS3Request): string[] {
    const time = new Date(this.clock.nowMs()).toISOString().replace(/[-:]|\.\d+/g, '');
    const scope = `${time.slice(0, 8)}/us-east-1/s3/aws4_request`;
    const all = { host: 'localhost', 'x-amz-date': time, 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD', ...headers };
    const sorted = (values: Readonly<Record<string, string>>) =>
      Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
    const lines = sorted(all).map(([name, value]) => `${name}:${Buffer.from(value.trim()).toString('latin1')}`);
    const names = sorted(all)
      .map(([name]) => name)
      .join(';');
    const url = [
      encode(path).replaceAll('%2F', '/'),
      sorted(query)
        .map((pair) => pair.map(encode).join('='))
        .join('&'),
    ];
    const canonical = [method, ...url, ...lines, '', names, all['x-amz-content-sha256']].join('\n');
    const text = ['AWS4-HMAC-SHA256', time, scope, createHash('sha256').update(canonical, 'latin1').digest('hex')].join(
      '\n',
    );
    const signature = [...scope.split('/'), text].reduce(
      (key, each) => createHmac('sha256', key).update(each).digest(),
      Buffer.from(`AWS4${this.secretKey}`),
    );
    const fields = `Credential=${this.accessKey}/${scope}, SignedHeaders=${names}, Signature=${signature.toString('hex')}`;
    return [`${method} ${url.join('?')} HTTP/1.1`, ...lines, `authorization: AWS4-HMAC-SHA256 ${fields}`];
  }

  private request(random: Random): Buffer {
    const isObject = random.below(3) > 0;
    const [method, subresource, xml] = pick(random, isObject ? OF_OBJECTS : OF_BUCKETS);
    const some = (table: [string, string[]][]): Record<string, string> =>
      Object.fromEntries(
        Array.from({ length: random.below(3) }, () => pick(random, table)).map(([name, usual]) => [
          name,
          pickUsualOrOddText(random, usual),
        ]),
      );
    const [query, headers] = [some(PARAMETERS), some(HEADERS)];
    const isUpload = subresource === 'uploadId';
    if (subresource !== undefined)
      query[subresource] = pickUsualOrOddText(random, isUpload ? this.uploadIds : ['2'], 8);
    if (isUpload && method !== 'POST') query.partNumber ??= pickUsualOrOddText(random, ['1', '2'], 8);
    if (method === 'COPY') headers['x-amz-copy-source'] = `${FUZZ_S3_BUCKET}/${pickUsualOrOddText(random, KEYS)}`;
    const key = isUpload ? FUZZ_S3_UPLOAD_KEY : pickUsualOrOddText(random, KEYS);
    const path = `/${pickUsualOrOddText(random, [FUZZ_S3_BUCKET], 30)}${isObject ? `/${key}` : ''}`;

    const text = xml?.replaceAll('ANY', () => pickUsualOrOddText(random, ['1']));
    let content =
      text === undefined
        ? Buffer.from(random.bytes(method === 'PUT' ? random.below(2000) : 0))
        : sometimesMutate(random, 4, Buffer.from(text));
    headers['content-md5'] ??= md5(content).toString('base64');
    if (method === 'PUT' && random.below(4) === 0) {
      headers['x-amz-content-sha256'] = pickUsualOrOddText(random, [
        'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
        'STREAMING-AWS4-HMAC-SHA256-PAYLOAD',
      ]);
      headers['x-amz-decoded-content-length'] = pickUsualOrOddText(random, [`${content.length}`]);
      const trailer = headers['x-amz-trailer'] === undefined ? '' : 'x-amz-checksum-crc32:AAAAAA==\r\n';
      const chunks = `${content.length.toString(16)}\r\n${content.toString('latin1')}\r\n0\r\n${trailer}\r\n`;
      content = sometimesMutate(random, 2, Buffer.from(chunks, 'latin1'));
    }
    return encodeHttpRequest(
      this.signed({ method: method === 'COPY' ? 'PUT' : method, path, query, headers }),
      pickHttpBodyKind(random),
      content,
    );
  }
}

function md5(bytes: Buffer): Buffer {
  return createHash('md5').update(bytes).digest();
}

function encode(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}
