import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { test } from 'node:test';
import { ConfigError, clientOptions, loadConfig } from '@rfs/base/config';
import { isFailure } from '@rfs/base/failure';
import { authToLocalFrom, substitutePrincipalHost } from './index.js';

function mapper(rules: string | undefined, mechanism = 'hadoop'): (principal: string) => string {
  const properties = {
    'hadoop.security.auth_to_local.mechanism': mechanism,
    ...(rules === undefined ? {} : { 'hadoop.security.auth_to_local': rules }),
  };
  const map = authToLocalFrom(loadConfig(clientOptions, { environment: {}, properties }), 'HOME.TEST');
  return (principal) => {
    const name = map(principal);
    return isFailure(name) ? `refused: ${name.message}` : name;
  };
}

test('the first matching auth_to_local rule gives the short name', () => {
  const map = mapper(String.raw`
    RULE:[1:$1@$0](.*@OTHER\.TEST)s/@.*///L
    RULE:[2:$1@$0]([nd]n@HOME.TEST)s/.*/hdfs/
    RULE:[2:$1;$2](^.*;admin$)s/;admin$//
    RULE:[2:$2](root)
    RULE:[1:$1](a\.b\..*)s/\./_/g
    DEFAULT`);
  const expected = {
    'Joe@OTHER.TEST': 'joe',
    'nn/one@HOME.TEST': 'hdfs',
    'xnn/one@HOME.TEST': 'xnn',
    'joe/admin@FAR.TEST': 'joe',
    'joe/root@FAR.TEST': 'root',
    'a.b.c@FAR.TEST': 'a_b_c',
    'Ann@HOME.TEST': 'Ann',
    plain: 'plain',
  };
  for (const [principal, name] of Object.entries(expected)) assert.equal(map(principal), name, principal);
});

test('a principal of another realm, or with invalid components, gets no short name', () => {
  assert.match(mapper('DEFAULT')('hdfs@FAR.TEST'), /^refused: .*No rules applied to hdfs@FAR.TEST/);
  assert.match(mapper('RULE:[1:$1@$0]')('joe@FAR.TEST'), /^refused: .*Non-simple name/);
  assert.match(mapper('RULE:[1:$1]s/.*//')('joe@FAR.TEST'), /^refused: .*Non-simple name/);
  for (const odd of ['a/b/c@HOME.TEST', 'hdfs\\/x@HOME.TEST', 'hdfs@HOME.TEST@FAR.TEST', '@HOME.TEST']) {
    assert.match(mapper('DEFAULT')(odd), /^refused: .*Malformed/, odd);
  }
});

test("MIT's mechanism keeps a name that no rule maps, and an insecure cluster drops every realm", () => {
  assert.equal(mapper('DEFAULT', 'MIT')('joe@FAR.TEST'), 'joe@FAR.TEST');
  assert.equal(mapper(undefined)('joe/one@FAR.TEST'), 'joe');
});

test('a wrong rule is refused with its text', () => {
  for (const rules of ['DEFAULT RULE:[x]', 'RULE:[1:$2]', 'RULE:[1:$1]([)'])
    assert.throws(() => mapper(rules), ConfigError);
});

test('_HOST stands for the host, in lower case', () => {
  assert.equal(substitutePrincipalHost('nn/_HOST@R', 'One.Example'), 'nn/one.example@R');
  assert.equal(substitutePrincipalHost('nn/_HOST@R', '0.0.0.0'), `nn/${hostname().toLowerCase()}@R`);
  assert.equal(substitutePrincipalHost('nn/two@R', 'one'), 'nn/two@R');
});
