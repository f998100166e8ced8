import assert from 'node:assert/strict';
import { test } from 'node:test';
import { handshakeResponseHeader } from './headers.js';

test("a handshake returns the caller's JWT, or the namenode's token if gRPC would refuse a header of that size", () => {
  const rules = { staticUser: 'dr.who', userPattern: /.*/, isSecure: true };
  const responseTo = (jwt: string) =>
    handshakeResponseHeader({ authorization: `Bearer ${jwt}`, 'user.name': 'ann', delegation: 'token' }, rules);
  assert.equal(responseTo('a.b.c'), 'Bearer a.b.c');
  assert.equal(responseTo(`a.${'b'.repeat(11_000)}.c`), 'Bearer token');
});
