import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { loadConfig, userAndGroupOptions as options } from '@rfs/base/config';
import { silentLogger } from '@rfs/base/log';
import { createLdapGroupLookup } from './ldap-groups.js';

/** An element of BER with fewer than 128 bytes. */
function element(tag: number, ...parts: (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.of(tag, content.length), content]);
}

const text = (...parts: (Buffer | string)[]): Buffer => element(0x04, ...parts);
const sequence = (...parts: Buffer[]): Buffer => element(0x30, ...parts);
const success = (tag: number): Buffer => element(tag, element(0x0a, '\0'), text(), text());
const bound = success(0x61);
const entry = (name: string): Buffer =>
  element(0x64, text(`cn=${name}`), sequence(sequence(text('cn'), element(0x31, text(name)))));

/** The end of a page (RFC 2696). The last one has an empty cookie. */
function endOfPage(cookie: string): Buffer {
  const control = sequence(text('1.2.840.113556.1.4.319'), text(sequence(element(0x02, '\0'), text(cookie))));
  return Buffer.concat([success(0x65), element(0xa0, control)]);
}

const lookupWith = (properties: Record<string, string>) =>
  createLdapGroupLookup(loadConfig(options, { properties }), silentLogger);

test('a search continues after an empty page', async (t) => {
  const responses = [
    [bound],
    [endOfPage('no user yet')],
    [entry('alice'), endOfPage('')],
    [entry('dev'), endOfPage('one group')],
    [endOfPage('no further group yet')],
    [entry('ops'), endOfPage('')],
  ];
  const server = createServer((socket) => {
    socket.on('data', (request: Buffer) => {
      const start = request.indexOf(Buffer.of(0x02, 1));
      const messageId = request.subarray(start, start + 3);
      const messages = responses.shift();
      if (messages === undefined) socket.end();
      else socket.write(Buffer.concat(messages.map((message) => sequence(messageId, message))));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const lookUp = lookupWith({ [options.ldapUrls.key]: `ldap://127.0.0.1:${(server.address() as AddressInfo).port}` });
  assert.deepEqual(await new Promise((done) => lookUp('alice', done)), ['dev', 'ops']);
});

test('a filter that cannot work is refused before any search', () => {
  assert.throws(() => lookupWith({ [options.ldapUserFilter.key]: '(&(uid={0})' }), /filter\.user.*not a valid/s);
  assert.throws(() => lookupWith({ [options.ldapGroupFilter.key]: '(cn={1})' }), /filter\.group.*has no value/s);
});
