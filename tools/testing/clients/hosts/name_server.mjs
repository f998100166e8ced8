// node name_server.mjs ZONE: answers DNS queries for IPv4 addresses on port 53. Each line of ZONE is "ADDRESS NAME".
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';

// RFC 1035, section 4.1.
const HEADER_BYTES = 12;
const TYPE_A = 1;
const AUTHORITATIVE_RESPONSE = 0x85;
const [NO_ERROR, NO_SUCH_NAME] = [0x80, 0x83];
/** The name of the question, type A, class IN, a TTL of 5 s, and 4 bytes of data. */
const RECORD_START = [0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 5, 0, 4];

const lines = readFileSync(process.argv[2], 'utf8').trim().split('\n');
const zone = new Map(lines.map((line) => line.split(' ').reverse()));

const socket = createSocket('udp4').bind(53, () => console.log('listening'));
socket.on('message', (query, client) => {
  const nameEnd = query.indexOf(0, HEADER_BYTES);
  const address = zone.get(query.toString('latin1', HEADER_BYTES + 1, nameEnd));
  const record = address && query.readUInt16BE(nameEnd + 1) === TYPE_A ? [...RECORD_START, ...address.split('.')] : [];
  const counts = [0, 1, 0, Math.sign(record.length), 0, 0, 0, 0];
  const header = [query[0], query[1], AUTHORITATIVE_RESPONSE, address ? NO_ERROR : NO_SUCH_NAME, ...counts];
  const question = query.subarray(HEADER_BYTES, nameEnd + 5);
  socket.send(Buffer.from([...header, ...question, ...record]), client.port, client.address);
});
