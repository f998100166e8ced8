import { ByteWriter } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';
import type { FuzzConversation } from './fuzzer.js';
import { concatChunks, pick, sometimesMutate } from './mutate.js';
import { writeRandomProtobufMessage } from './random-message.js';
import { damagedJson, pickUsualOrOddText } from './random-values.js';

/**
 * The metadata and the body of three Arrow IPC messages: a schema, a dictionary and a record batch. The columns are n (int32),
 * s (utf8), d (a dictionary of utf8) and l (a list of float64).
 */
const TABLE = [
  [
    'EAAAAAAACgAQAA4ABwAIAAoAAAAAAAABCAAAAAAABABI////BAAAAAQAAAAEAQAAxAAAAHgAAAAEAAAAHP///xQAAAAAAAABFAAAAAAAAAxI' +
      'AAAAAQAAAGwAAAABAAAABAAAAET///8UAAAAAAAAARQAAAAAAAADGAAAAAEAAABlAAAAAAAAAAAABgAIAAYABgAAAAAAAgCA////EAAcAAgA' +
      'DwAXABgABAAQABAAAAAwAAAAFAAAAAAAAAEUAAAAAAAABRAAAAABAAAAZAAAAAAAAAC8////CAAIAAAABAAIAAAABAAAAJT///8AAAABCAAA' +
      'ANT///8UAAAAAAAAARQAAAAAAAAFFAAAAAEAAABzAAAAAAAAAAQABAAEAAAAEAAYAAQACwATABQAAAAMABAAAAAUAAAAAAAAARQAAAAAAAAC' +
      'GAAAAAEAAABuAAAAAAAAAAgADAAIAAcACAAAAAAAAAEgAAAA',
    '',
  ],
  [
    'FAAAAAAAAAAMABwAGgATABQABAAMAAAAGAAAAAAAAAAAAAAAAAAAAhAAAAAAAAQACAAKAAAABAAIAAAAEAAAAAAACgAYAAwACAAEAAoAAAAU' +
      'AAAASAAAAAIAAAAAAAAAAAAAAAMAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAABAAAAAAAAAACAAAAAAAAAAAAAAAAQAAAAIA' +
      'AAAAAAAAAAAAAAAAAAA=',
    'AAAAAAEAAAACAAAAAAAAAHh5AAAAAAAA',
  ],
  [
    'FAAAAAAAAAAMABYAFAAPABAABAAMAAAACAEAAAAAAAAAAAADEAAAAAQACgAYAAwACAAEAAoAAAAUAAAAyAAAAAMAAAAAAAAAAAAAAAsAAAAA' +
      'AAAAAAAAAEAAAAAAAAAAQAAAAAAAAAAQAAAAAAAAAFAAAAAAAAAAQAAAAAAAAACQAAAAAAAAABAAAAAAAAAAoAAAAAAAAAAIAAAAAAAAAKgA' +
      'AAAAAAAAAAAAAAAAAACoAAAAAAAAAAgAAAAAAAAAsAAAAAAAAABAAAAAAAAAAPAAAAAAAAAAEAAAAAAAAAAAAQAAAAAAAAAAAAAAAAAAAAEA' +
      'AAAAAAAIAAAAAAAAAAAAAAAFAAAAAwAAAAAAAAABAAAAAAAAAAMAAAAAAAAAAQAAAAAAAAADAAAAAAAAAAAAAAAAAAAAAwAAAAAAAAABAAAA' +
      'AAAAAAEAAAAAAAAAAAAAAAAAAAA=',
    'BQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAEAAAAAAAAAAwAAAAAAAAAD' +
      'AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAEAAAADAAAAAwAAAGFi' +
      'YwAAAAAAAAEAAAAAAAADAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA' +
      'AAEAAAABAAAAAQAAAAAAAAAAAPg/',
  ],
].map((parts) => parts.map((text) => Buffer.from(text, 'base64')) as [Buffer, Buffer]);

const FILES = ['/flight/a.arrow', '/flight/b.parquet', '/flight/t/k=1/c.arrow', '/flight/t/k=2/d.arrow'];
const TABLES = [...FILES, '/flight/t', '/flight'];
const METHODS = [
  'DoPut',
  'DoPut',
  'DoPut',
  'DoGet',
  'DoGet',
  'DoGet',
  'GetFlightInfo',
  'GetSchema',
  'ListFlights',
  'DoAction',
  'Handshake',
];
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
/** Types and flags of HTTP/2 frames (RFC 9113, 6). */
const [DATA, HEADERS, SETTINGS, GOAWAY] = [0, 1, 4, 7];
const [END_STREAM, END_HEADERS] = [1, 4];
const MAX_FRAME_BYTES = 16_384;
/** A worker may have to start first. */
const QUIET_MS = 3000;

/** One gRPC call for each connection to Arrow Flight. Any layer may be damaged: HTTP/2, gRPC, protobuf, JSON or Arrow. */
export const flightFuzzer = {
  conversation(random: Random): FuzzConversation {
    const method = pickUsualOrOddText(random, METHODS, 30);
    const messages = (random.below(15) === 0 ? [randomMessage(random)] : messagesOf(random, method)).map((message) => {
      const content = sometimesMutate(random, 30, message);
      const prefix = Buffer.alloc(5);
      prefix.writeUInt32BE(content.length, 1);
      return concatChunks([prefix, content]);
    });
    const body = sometimesMutate(random, 20, concatChunks(messages));
    const headers = {
      ...{
        ':method': 'POST',
        ':scheme': 'http',
        ':path': `/arrow.flight.protocol.FlightService/${method}`,
        ':authority': 'localhost',
      },
      ...{ 'content-type': 'application/grpc', te: 'trailers', 'user.name': pickUsualOrOddText(random, ['root'], 30) },
      ...(random.below(10) === 0 && {
        [pick(random, ['authorization', 'doas', 'grpc-timeout', 'delegation'])]: pickUsualOrOddText(random, [
          'Basic cjpw',
          'Bearer x',
        ]),
      }),
    };
    const frames = [frameOf(SETTINGS, 0, 0, Buffer.alloc(0)), frameOf(HEADERS, END_HEADERS, 1, hpack(headers))];
    for (let at = 0; at < body.length; at += MAX_FRAME_BYTES)
      frames.push(frameOf(DATA, 0, 1, body.subarray(at, at + MAX_FRAME_BYTES)));
    // After GOAWAY, the server closes the connection when it has answered.
    frames.push(frameOf(DATA, END_STREAM, 1, Buffer.alloc(0)), frameOf(GOAWAY, 0, 0, Buffer.alloc(8)));
    const isDamaged = random.below(10) === 0;
    const pieces = [PREFACE, ...frames.map((each) => (isDamaged ? sometimesMutate(random, 3, each) : each))];
    return { pieces, frames: 1, ...(!isDamaged && { quietMs: QUIET_MS }) };
  },
};

function messagesOf(random: Random, method: string): Buffer[] {
  const json = (value: object): Buffer => Buffer.from(JSON.stringify(damagedJson(random, value)));
  const path = pickUsualOrOddText(random, TABLES, 12);
  const column = (): string => pick(random, ['n', 's', 'd', 'l', 'k']);
  const condition = () =>
    pick(random, [
      [column(), pick(random, ['==', '<', '!=']), pick(random, [1, 'a', true, 1e300])],
      [column(), 'in', [1, 'x']],
    ]);
  const selection = {
    ...(random.below(2) === 0 && { columns: [column()] }),
    ...(random.below(2) === 0 && { filter: [condition()] }),
  };
  const part = { file: [path, '1'], schemaFile: [path, '1'], range: [0, 1], partitions: [['k', 'int32', '1']] };
  const command = (value: object): Buffer => concatChunks([Uint8Array.of(1 << 3, 2), fields({ 2: json(value) })]);
  switch (method) {
    case 'DoPut': {
      const descriptor = command({ path: pickUsualOrOddText(random, FILES, 20) });
      const messages = random.below(8) === 0 ? TABLE.map(() => pick(random, TABLE)) : TABLE;
      return messages.map(([header, body], at) =>
        fields({ ...(at === 0 && { 1: descriptor }), 2: flipped(random, header), 1000: flipped(random, body) }),
      );
    }
    case 'DoGet':
      return [fields({ 1: json({ ...(random.below(6) === 0 ? part : { path }), ...selection }) })];
    case 'ListFlights':
      return [fields({ 1: Buffer.from(path) })];
    case 'DoAction':
      return [
        fields({
          1: Buffer.from(pickUsualOrOddText(random, ['mkdirs', 'delete'])),
          2: json({ path: `/flight/${path}` }),
        }),
      ];
    default:
      return [command({ path, ...selection })];
  }
}

/** Most damage makes a flatbuffer unreadable. With one other byte it has a wrong length, offset or type instead. */
function flipped(random: Random, bytes: Buffer): Buffer {
  if (bytes.length === 0 || random.below(4) > 0) return sometimesMutate(random, 15, bytes);
  const at = random.below(bytes.length);
  return Buffer.from(bytes).fill(pick(random, [0, 1, 0x7f, 0xff, random.below(256)]), at, at + 1);
}

/** A protobuf message with these length-delimited fields. */
function fields(byNumber: Readonly<Record<number, Uint8Array>>): Buffer {
  const writer = new ByteWriter();
  for (const [number, bytes] of Object.entries(byNumber)) {
    writer.varint32((Number(number) << 3) | 2);
    writer.delimited(bytes);
  }
  return writer.copy();
}

function randomMessage(random: Random): Buffer {
  const writer = new ByteWriter();
  writeRandomProtobufMessage(writer, random);
  return writer.copy();
}

function frameOf(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.of(0, 0, 0, type, flags, 0, 0, 0, stream);
  head.writeUIntBE(payload.length, 0, 3);
  return concatChunks([head, payload]);
}

/** Literal header fields without indexing (RFC 7541, 6.2.2). Texts are cut, so that a length is one byte. */
function hpack(headers: Readonly<Record<string, string>>): Buffer {
  const literal = (text: string): Uint8Array[] => {
    const bytes = Buffer.from(text).subarray(0, 126);
    return [Uint8Array.of(bytes.length), bytes];
  };
  return concatChunks(
    Object.entries(headers).flatMap(([name, value]) => [Uint8Array.of(0), ...literal(name), ...literal(value)]),
  );
}
