import type { Random } from '@rfs/base/env';
import { operations } from '@rfs/webhdfs/operations';
import { parameters } from '@rfs/webhdfs/parameters';
import type { FuzzConversation } from './fuzzer.js';
import { pick, sometimesMutate } from './mutate.js';

const MAX_REQUESTS = 3;
const METHODS = ['GET', 'PUT', 'POST', 'DELETE', 'HEAD', 'OPTIONS', 'PATCH'];
const NAMES = Object.values(parameters).map(({ name }) => name);
const VALUES = ['', '0', '1', '-1', '100', '1048576', '9223372036854775807', '9223372036854775808', 'true', 'null'];
const TEXTS = [
  '/fuzz/1',
  '/fuzz/2',
  '/',
  'a',
  'root',
  '0777',
  'r-x',
  ',',
  '%',
  '%00',
  '%c3%28',
  '%2e%2e',
  'x'.repeat(300),
];
const HEADERS = [
  'Expect: 100-continue',
  'Range: bytes=5-',
  'Connection: close',
  'Upgrade: h2c',
  'Accept-Encoding: gzip',
];
/** Kinds of bodies: with a correct or a wrong length, in valid or invalid chunks, or none. */
const BODIES = ['sized', 'short', 'long', 'chunked', 'broken', 'none'] as const;

/** HTTP conversations with the web server of a namenode or a datanode. */
export class HttpFuzzer {
  private readonly extra: string;

  /** @param extra parameters that the server needs: a datanode must be told which namenode to use */
  constructor(extra: string) {
    this.extra = extra;
  }

  conversation(random: Random): FuzzConversation {
    return randomHttpConversation(random, () => this.request(random));
  }

  private request(random: Random): Buffer {
    const one = <T>(values: readonly T[]): T => pick(random, values);
    const operation = one(operations);
    const method = random.below(5) === 0 ? one(METHODS) : operation.method;
    const pairs = [`op=${random.below(20) === 0 ? one(TEXTS) : operation.name}`];
    if (random.below(8) > 0) pairs.push('user.name=root', this.extra);
    for (let left = random.below(4); left > 0; left--) {
      pairs.push(`${one(NAMES)}=${random.below(2) === 0 ? one(VALUES) : one(TEXTS)}`);
    }
    const path = random.below(10) === 0 ? one(TEXTS) : `/fuzz/${random.below(50)}`;
    const head = [`${method} /webhdfs/v1${path}?${pairs.join('&')} HTTP/1.1`, 'Host: localhost'];
    if (random.below(4) === 0) head.push(one(HEADERS));
    const hasBody = method === 'PUT' || method === 'POST' || random.below(20) === 0;
    return encodeHttpRequest(head, hasBody ? one(BODIES) : 'none', random.bytes(random.below(2000)));
  }
}

/** A few requests on one connection, of which some are damaged. */
export function randomHttpConversation(random: Random, request: () => Buffer): FuzzConversation {
  const pieces = Array.from({ length: 1 + random.below(MAX_REQUESTS) }, () => sometimesMutate(random, 6, request()));
  return { pieces, frames: pieces.length };
}

/** Mostly a body with its right length, so that the server gets to its content. */
export function pickHttpBodyKind(random: Random): (typeof BODIES)[number] {
  return random.below(8) === 0 ? pick(random, BODIES) : 'sized';
}

/** The bytes of a request. `head` has the request line and the headers, as Latin-1. */
export function encodeHttpRequest(head: readonly string[], kind: (typeof BODIES)[number], content: Uint8Array): Buffer {
  const { length } = content;
  const text = Buffer.from(content).toString('latin1');
  const sizes = { sized: length, short: length >>> 1, long: length + 5 };
  const [header, rest] =
    kind === 'none'
      ? [[], '']
      : kind === 'chunked' || kind === 'broken'
        ? [
            ['Transfer-Encoding: chunked'],
            `${length.toString(16)}\r\n${text}\r\n${kind === 'broken' ? 'zz' : '0\r\n\r\n'}`,
          ]
        : [[`Content-Length: ${sizes[kind]}`], text];
  return Buffer.from(`${[...head, ...header].join('\r\n')}\r\n\r\n${rest}`, 'latin1');
}
