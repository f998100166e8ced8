import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Failure } from '@rfs/base/failure';
import {
  type ExceptionCode,
  exceptionSpecOf,
  exceptionTable,
  failure,
  failureFromRemote,
  javaClassOf,
  parseRetriableCause,
  wrapAsRetriable,
} from './index.js';

test('each code is the simple name of its Java class, and each class has one code', () => {
  for (const [code, { javaClass }] of Object.entries(exceptionTable)) {
    assert.equal(javaClass.split(/[.$]/).at(-1), code);
    assert.equal(failureFromRemote(javaClass, '').code, code);
  }
});

test('a refusal is unchanged after sending and receiving it', () => {
  for (const code of Object.keys(exceptionTable) as ExceptionCode[]) {
    const sent = failure(code, `why ${code}`);
    assert.deepEqual(failureFromRemote(javaClassOf(sent.code), sent.message), sent);
  }
});

test('the stack trace of a Java server is removed, but a message with several lines is kept', () => {
  const text = 'Permission denied: user=bob\nsecond line\n\tat org.apache.hadoop.Foo.bar(Foo.java:1)\n\tat x';
  assert.deepEqual(
    failureFromRemote('org.apache.hadoop.security.AccessControlException', text),
    failure('AccessControlException', 'Permission denied: user=bob\nsecond line'),
  );
});

test('an unknown class becomes a RemoteException that names the class', () => {
  assert.deepEqual(failureFromRemote('com.example.Odd', 'hm'), failure('RemoteException', 'com.example.Odd: hm'));
});

test('a RetriableException contains its cause as class and message', () => {
  const wrapped = wrapAsRetriable(failure('SafeModeException', 'Name node is in safe mode: really'));
  assert.equal(
    wrapped.message,
    'org.apache.hadoop.hdfs.server.namenode.SafeModeException: Name node is in safe mode: really',
  );
  assert.deepEqual(parseRetriableCause(wrapped), failure('SafeModeException', 'Name node is in safe mode: really'));
  assert.equal(parseRetriableCause(failure('RetriableException', 'just busy')), undefined);
});

test('WebHDFS status by class: 404 for a missing file, 400 for bad arguments, 403 for other refusals', () => {
  assert.equal(exceptionSpecOf('FileNotFoundException').httpStatus, 404);
  assert.equal(exceptionSpecOf('IllegalArgumentException').httpStatus, 400);
  assert.equal(exceptionSpecOf('UnsupportedOperationException').httpStatus, 400);
  assert.equal(exceptionSpecOf('StandbyException').httpStatus, 403);
  assert.equal(exceptionSpecOf('AccessControlException').httpStatus, 403);
  assert.equal(exceptionSpecOf(new Failure('NotInTheTable', 'x').code), exceptionTable.IOException);
});

test('exactly these exceptions make clients retry', () => {
  const retry = (meaning: string): string[] =>
    (Object.keys(exceptionTable) as ExceptionCode[]).filter((code) => exceptionTable[code].retry === meaning).sort();
  assert.deepEqual(retry('again'), ['RetriableException']);
  assert.deepEqual(retry('active'), ['ObserverRetryOnActiveException']);
  assert.ok(retry('failover').includes('StandbyException'));
});
