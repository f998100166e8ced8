import type { Random } from '@rfs/base/env';
import type { FuzzConversation } from './fuzzer.js';
import { encodeHttpRequest, pickHttpBodyKind, randomHttpConversation } from './http-fuzzer.js';
import { pick, sometimesMutate } from './mutate.js';
import { damagedJson, pickUsualOrOddText } from './random-values.js';

/** The REST protocol of Hadoop's KMS. KEY, VERSION and ANY stand for arguments. */
const ROUTES = [
  ...['POST keys', 'POST key/KEY', 'DELETE key/KEY', 'POST key/KEY/_invalidatecache', 'GET keys/names', 'OPTIONS '],
  ...[
    'GET keys/metadata?key=KEY&key=KEY',
    'GET key/KEY/_metadata',
    'GET key/KEY/_currentversion',
    'GET key/KEY/_versions',
  ],
  ...['GET keyversion/VERSION', 'GET key/KEY/_eek?eek_op=generate&num_keys=ANY', 'POST key/KEY/_reencryptbatch'],
  ...['POST keyversion/VERSION/_eek?eek_op=decrypt', 'POST keyversion/VERSION/_eek?eek_op=reencrypt', 'ANY ANY'],
  ...[
    'GET ?op=GETDELEGATIONTOKEN&renewer=ANY',
    'PUT ?op=RENEWDELEGATIONTOKEN&token=ANY',
    'PUT ?op=CANCELDELEGATIONTOKEN&token=ANY',
  ],
];
const LOGINS = [
  'user.name=root',
  'user.name=root',
  'user.name=alice',
  'user.name=ANY',
  'user.name=root&doAs=ANY',
  'delegation=ANY',
];
const HEADERS = [
  'Authorization: Negotiate',
  'Authorization: Bearer',
  'X-Hadoop-Delegation-Token:',
  'Cookie: hadoop.auth=',
];

/** HTTP conversations with the KMS. */
export const kmsFuzzer = {
  conversation: (random: Random): FuzzConversation => ({
    ...randomHttpConversation(random, () => request(random)),
    quietMs: 200,
  }),
};

function request(random: Random): Buffer {
  const name = pickUsualOrOddText(random, ['k0', 'k1', 'k2'], 8);
  const versionName = `${name}@${pickUsualOrOddText(random, ['0', '1'])}`;
  const bytes = (): string =>
    Buffer.from(random.bytes(pick(random, [16, 16, 16, 32, random.below(80)]))).toString('base64url');
  const route = pick(random, ROUTES);
  const values: Readonly<Record<string, () => string>> = {
    KEY: () => name,
    VERSION: () => versionName,
    ANY: () => pickUsualOrOddText(random, ['2', bytes()], 2),
  };
  const line = `${route.replace(' ', ' /kms/v1/')}${route.includes('?') ? '&' : '?'}${pick(random, LOGINS)}`.replace(
    /\b(KEY|VERSION|ANY)\b/g,
    (word) => pick(random, [encodeURIComponent, encodeURIComponent, String])(values[word]?.() ?? ''),
  );
  const head = [
    `${line} HTTP/1.1`,
    'Host: localhost',
    `Content-Type: ${pickUsualOrOddText(random, ['application/json'], 20)}`,
  ];
  if (random.below(6) === 0) head.push(`${pick(random, HEADERS)} ${pickUsualOrOddText(random, [bytes()], 2)}`);
  const key = {
    name,
    cipher: 'AES/CTR/NoPadding',
    length: 128,
    description: 'd',
    attributes: { 'key.acl.name': name },
  };
  const edek = { versionName, iv: bytes(), encryptedKeyVersion: { name, versionName: 'EEK', material: bytes() } };
  const json = route.endsWith('batch') ? [edek, edek] : { ...key, iv: bytes(), material: bytes() };
  const content = sometimesMutate(random, 8, Buffer.from(JSON.stringify(damagedJson(random, json))));
  return encodeHttpRequest(head, route.startsWith('POST') ? pickHttpBodyKind(random) : 'none', content);
}
