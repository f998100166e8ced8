import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import type { StateMachine } from '../../namespace/index.js';
import { callTraitsOf } from '../../routing/index.js';
import { internalCallContext } from '../internal-call.js';
import { AuditLog } from './audit-log.js';

function setUp(skipped: string[] = [], contextLength?: number) {
  const lines: string[] = [];
  const machine = {} as StateMachine;
  const clock = new VirtualClock();
  const write = (line: string): void => void lines.push(line.replace(/^.*audit: /, '').trimEnd());
  return { lines, log: new AuditLog({ machine, clock, write }, { skipped, contextLength }) };
}

const responses: unknown[] = [];
const sink = {
  reply: (response: unknown) => void responses.push(response),
  fail: (refusal: unknown) => void responses.push(refusal),
};
const context = { ...internalCallContext('ann\n', '10.0.0.7'), protocol: undefined, callerContext: 'job "é" of ann' };

test('caller contexts are truncated after escaping, and a user name cannot inject a line break into the audit log', () => {
  const { log, lines } = setUp([], 12);
  log.watch(callTraitsOf('getFileInfo').audit, { src: '/a' }, context, sink).reply({});
  assert.deepEqual(lines, [
    'allowed=true\tugi=ann\\n (auth:SIMPLE)\tip=/10.0.0.7\tcmd=getfileinfo\tsrc=/a\tdst=null\tperm=null\tproto=rpc' +
      '\tcallerContext=job \\"\\u00E9',
  ]);
});

test('the audit log omits excluded commands, internal calls and failed calls', () => {
  const { log, lines } = setUp(['getfileinfo']);
  responses.length = 0;
  const gone = failure('FileNotFoundException', 'gone');
  log.watch(callTraitsOf('getFileInfo').audit, { src: '/a' }, context, sink).reply(1);
  log.watch(callTraitsOf('delete').audit, { src: '/a' }, internalCallContext('ann'), sink).reply(2);
  log.watch(callTraitsOf('delete').audit, { src: '/a' }, context, sink).fail(gone);
  log.watch(callTraitsOf('renewLease').audit, {}, context, sink).reply(3);
  assert.deepEqual([lines, responses], [[], [1, 2, gone, 3]]);
});
