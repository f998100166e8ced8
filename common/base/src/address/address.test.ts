import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatAddress,
  intendedHost,
  isIpAddress,
  isLoopback,
  parseAddress,
  parseAuthority,
  requireAddress,
} from './index.js';

test('an address is read back as it was written', () => {
  for (const host of ['name.example', '10.0.0.1', '::', '::1', '2001:db8::7', 'fe80::1%eth0']) {
    const address = { host, port: 8020 };
    assert.deepEqual(parseAddress(formatAddress(address)), address);
    assert.deepEqual(parseAddress(formatAddress(address), 1), address);
    assert.deepEqual(parseAddress(`${host}:8020`), address, 'as HDFS names a datanode');
    assert.deepEqual(parseAddress(host, 8020), address);
  }
  assert.deepEqual(parseAddress('[::ffff:10.0.0.1]:1'), { host: '10.0.0.1', port: 1 }, 'one spelling for each host');
  assert.deepEqual(parseAuthority('[::1]'), { host: '::1', port: undefined });
});

test('what is not an address is refused', () => {
  for (const text of [
    '',
    ':1',
    'a:',
    'a:b',
    'a:65536',
    'a b:1',
    '[a]:1',
    '[::1',
    '::1]:1',
    'u@a:1',
    'a:1/p',
    'a:1:2x',
  ]) {
    assert.equal(parseAddress(text, 1), undefined, text);
  }
  assert.equal(parseAddress('::1'), undefined);
  assert.throws(() => requireAddress('name'), /"name" is not host:port/);
});

test('a host name that begins like an IP address is parsed as a host name', () => {
  assert.deepEqual(['127.0.0.2', '::1', '127.0.0.1.example'].map(isLoopback), [true, true, false]);
  assert.deepEqual(['10.0.0.1', '::1', '10.0.0.1.example', 'cafe'].map(isIpAddress), [true, true, false, false]);
});

test('equal addresses are parsed to equal texts', () => {
  const hostOf = (text: string) => parseAuthority(text)?.host;
  assert.equal(hostOf('[0:0:0:0:0:0:0:0]:8020'), '::');
  assert.equal(hostOf('FE80:0::01%eth0'), 'fe80::1%eth0');
  assert.equal(hostOf('[::FFFF:7f00:1]'), '127.0.0.1');
  assert.equal(hostOf('Name:1'), 'Name');
});

test('a short and a fully qualified name mean the same host, unless that is ambiguous', () => {
  const known = ['a.east', 'a.east', 'b', 'c.east', 'c.west', 'd', 'd.east', '10.0.0.1'];
  assert.deepEqual(
    ['a', 'A.EAST', 'b.east'].map((name) => intendedHost(name, known)),
    ['a.east', 'a.east', 'b'],
  );
  for (const name of ['a.west', 'c', 'd', 'd.east', '10']) assert.equal(intendedHost(name, known), name);
});
