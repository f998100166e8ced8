import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  decodeDelegationTokenIdentifier,
  describeDelegationToken,
  encodeDelegationTokenIdentifier,
  fitsJavaSaslResponse,
} from './delegation.js';
import { encodeTokenGroups } from './groups.js';
import { readTokenFile, writeTokenFile } from './index.js';
import { tokenFromUrlString, tokenUrlString } from './token.js';

const none = new Uint8Array(0);

test('a token is unchanged after writing it as text and reading it', async () => {
  const bytes = fc.uint8Array({ maxLength: 70_000 });
  const fields = { identifier: bytes, password: bytes, kind: fc.string(), service: fc.string() };
  const made = fc.record(fields, { noNullPrototype: true });
  await fc.assert(
    fc.property(made, (token) => {
      assert.deepEqual(tokenFromUrlString(tokenUrlString(token)), token);
    }),
    { numRuns: 50 },
  );
});

test('text that ends too early is refused with the same error as in Java', () => {
  for (const text of ['', 'abc', '!!', tokenUrlString({ identifier: none, password: none, kind: 'k', service: '' })]) {
    const found = tokenFromUrlString(text.slice(0, 3));
    assert.ok('code' in found);
    assert.equal(found.code, 'EOFException');
  }
});

test('an identifier written by Hadoop can be read', () => {
  const texts = ['alice', 'root', ''].map((text) => Buffer.concat([Buffer.of(text.length), Buffer.from(text)]));
  // A date in 2026 takes six bytes after the byte -118.
  const date = Buffer.from('8a01a2897f1c00', 'hex');
  const identifier = Buffer.concat([Buffer.of(0), ...texts, date, date, Buffer.of(5, 7)]);
  const token = decodeDelegationTokenIdentifier({ identifier });
  assert.ok(!('code' in token));
  assert.deepEqual(encodeDelegationTokenIdentifier(token), identifier);
  assert.equal(token.issueDateMs, 0x01a2897f1c00);
  assert.equal(
    describeDelegationToken({ ...token, issueDateMs: 1, maxDateMs: 1 }),
    'token for alice: HDFS_DELEGATION_TOKEN owner=alice, renewer=root, realUser=, issueDate=1, maxDate=1, ' +
      'sequenceNumber=5, masterKeyId=7',
  );
});

const ANN = {
  ...{ owner: 'ann@example.com', renewer: 'ann@example.com', realUser: '' },
  ...{ issueDateMs: 2 ** 41, maxDateMs: 2 ** 41, sequenceNumber: 2 ** 30, masterKeyId: 20_000 },
};

test('the groups of an identifier keep their spelling and their order, also when UUIDs are packed', () => {
  const group = fc.oneof(
    fc.uuid(),
    fc.uuid().map((id) => id.toUpperCase()),
    fc.string({ unit: 'grapheme' }),
  );
  fc.assert(
    fc.property(fc.array(group, { maxLength: 200, size: 'max' }), (groups) => {
      const identifier = encodeDelegationTokenIdentifier({ ...ANN, groups });
      assert.deepEqual(decodeDelegationTokenIdentifier({ identifier }), { ...ANN, groups });
    }),
  );
});

test("few UUIDs are written as names, as in release 1.0, and 170 fit into the SASL response of Java's client", () => {
  const id = '0a1b2c3d-aaaa-4bbb-8ccc-0123456789ab';
  assert.equal(Buffer.from(encodeTokenGroups(Array(67).fill(id))).toString(), `\x24${id}`.repeat(67));
  const fits = (count: number) =>
    fitsJavaSaslResponse({ identifier: encodeDelegationTokenIdentifier({ ...ANN, groups: Array(count).fill(id) }) });
  assert.deepEqual([fits(170), fits(200)], [true, false]);
});

test('an identifier of another version is refused', () => {
  const found = decodeDelegationTokenIdentifier({ identifier: Buffer.of(5) });
  assert.ok('code' in found);
  assert.equal(found.message, 'Unknown version of delegation token 5');
});

test('a token file is private and can be read again; another file is named in the error', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-tokens-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'tokens');
  const tokens = ['A', 'B'].map((kind) => ({
    identifier: new Uint8Array(300).fill(1),
    password: Uint8Array.of(2),
    kind,
    service: 's',
  }));
  writeTokenFile(path, tokens);
  assert.deepEqual([readTokenFile(path), statSync(path).mode & 0o777], [tokens, 0o600]);
  writeFileSync(path, 'HDTS\0\x05');
  assert.equal((readTokenFile(path) as { message: string }).message, `${path} is not a token file of Hadoop`);
});
